using System.Collections.Concurrent;
using System.Security.Cryptography;
using System.Text;
using ZabbixDR.Engine.Checks.Trials;
using ZabbixDR.Engine.Deployment;
using ZabbixDR.Engine.Nodes;
using ZabbixDR.Engine.Observation;
using ZabbixDR.Engine.Postgres;
using ZabbixDR.Engine.Tests.Observation;
using ZabbixDR.Engine.Tests.Recovery.Simulation;

namespace ZabbixDR.Engine.Tests.Checks.Trials;

public sealed class ZabbixLoginTrialsTests
{
    private const string Variables = "PGTARGETSESSIONATTRS=read-write PGCONNECT_TIMEOUT=3";

    private static readonly DeploymentState s_state =
        new SampleDeployment().Where(all => all with { Topology = all.Topology with { Pooler = new() } });

    [Fact]
    public async Task A_list_of_poolers_under_other_names_fails_and_gets_no_login_at_the_standby()
    {
        var client = new Client(_ => "timeout expired");

        var hosts = await TryAsync(client, "dbA,dbB");

        Assert.Equal(CapabilityKind.FollowPrimary, Assert.Single(hosts.Evaluate(s_state, "z", false)).Verifies?.Kind);
        Assert.Equal("dbA:6432", Assert.Single(client.Logins, IsPooler));
    }

    [Theory]
    [InlineData("dbA")]
    [InlineData("dbA,alsoA")]
    public async Task Names_that_may_follow_the_primary_stand_for_no_server(string names) =>
        Assert.Empty((await TryAsync(new(_ => null), names)).Aliases);

    [Theory]
    [InlineData(null, 2)]
    [InlineData("FATAL:  no pg_hba.conf entry for host", 2)]
    [InlineData("FATAL:  password authentication failed for user \"zabbix\"", 1)]
    [InlineData("FATAL:  Passwort-Authentifizierung für Benutzer »zabbix« fehlgeschlagen", 1)]
    [InlineData("ВАЖНО:  пользователь \"zabbix\" не прошёл проверку подлинности (LDAP)", 1)]
    public async Task A_password_that_only_an_open_pool_accepts_is_not_sent_to_the_standby(string? error, int logins)
    {
        var client = new Client(at => IsPooler(at) ? null : error);

        await TryAsync(client, "virtual");

        Assert.Equal(logins, client.Logins.Count(at => !IsPooler(at)));
        Assert.Contains("pg-siteA.example:5432", client.Logins);
    }

    [Theory]
    [InlineData(true, CheckStatus.Pass)]
    [InlineData(false, CheckStatus.Fail)]
    public async Task An_auth_user_needs_only_the_MD5_hash_that_the_server_has(bool isSame, CheckStatus expected)
    {
        const string Hash = "md50123456789abcdef0123456789abcdef";
        const string Text = "[databases]\n* =\n[pgbouncer]\nauth_user = lookup";
        var settings = await PgBouncerFile.ReadAsync("/p.ini", _ => Task.FromResult<string?>(Text));
        var files = new PoolerFiles(settings!, $"\"lookup\" \"{Hash}\"", null);
        var digest = Convert.ToHexString(SHA256.HashData(Encoding.UTF8.GetBytes(isSame ? Hash : "another")));
        var digests = new Dictionary<string, string> { ["lookup"] = digest };
        var lookup = PoolerCredentials.For(files, "zabbix", "zabbix", "pw", digests).First();

        var trial = await PoolerLogins.LogInAsync(
            new("the login", ""), new Client(_ => "fe_sendauth: no password supplied"), files, lookup, default);

        Assert.Equal(expected, trial.Evaluate("z").Status);
    }

    private static bool IsPooler(string at) => at.EndsWith(":6432", StringComparison.Ordinal);

    private static async Task<DatabaseHosts> TryAsync(Client client, string names)
    {
        await using var deployment =
            DeploymentSession.Of(s_state.Topology, new(node => new UnseenNode(node), null!, null!, null!, null!));
        var hosts = await DatabaseHostsTests.OfAsync($"{names}\nDBPort=6432", Variables);
        var aliases = await ServerAliases.ResolveAsync(s_state, client, hosts.Zabbix.Databases, default);
        hosts = hosts with { Aliases = aliases };
        await new ZabbixLoginTrials(deployment, s_state, client, hosts, default).RunAsync();
        return hosts;
    }

    /// <summary>A host that resolves each name with an A to one address, and all others to a second.</summary>
    private sealed class Client(Func<string, string?> errorAt) : INode
    {
        public ConcurrentQueue<string> Logins { get; } = new();

        public DrTopologyNode Definition { get; } = new("z", "A", "local", null, [NodeRole.ZabbixServer]);

        public Task<CommandResult> RunAsync(ObservingCommand command, CancellationToken cancellation)
        {
            if (command.Program == "getent")
            {
                var address = command.Arguments[^1].Contains('A') ? "192.0.2.1" : "192.0.2.2";
                return Task.FromResult(new CommandResult(0, $"{address}       STREAM\n", ""));
            }

            var options = command.Arguments.Select(one => one.Split('=')).Where(one => one[0] is "--host" or "--port");
            var at = string.Join(':', options.Select(one => one[1]));
            Logins.Enqueue(at);
            return Task.FromResult<CommandResult>(errorAt(at) is { } error ? new(2, "", error) : new(0, "off", ""));
        }

        public Task<Stream> ConverseAsync(ObservingCommand command, CancellationToken cancellation) =>
            Task.FromResult<Stream>(new MemoryStream("Connection refused\n"u8.ToArray()));

        public Task<CommandResult> RunAsync(
            ObservingCommand command, Action<string> onLine, CancellationToken cancellation) =>
            throw new NotSupportedException();

        public Task<CommandResult> RunAsync(
            ObservingCommand command, Stream destination, CancellationToken cancellation) =>
            throw new NotSupportedException();
    }
}
