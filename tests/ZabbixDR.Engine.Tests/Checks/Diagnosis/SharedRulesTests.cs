using ZabbixDR.Engine.Backups;
using ZabbixDR.Engine.Checks;
using ZabbixDR.Engine.Checks.Diagnosis;
using ZabbixDR.Engine.Deployment;
using ZabbixDR.Engine.Nodes;
using ZabbixDR.Engine.Observation.Diagnosis;
using ZabbixDR.Engine.Patroni.Rest;
using ZabbixDR.Engine.Postgres;
using ZabbixDR.Engine.Tests.Nodes;
using ZabbixDR.Engine.Tests.Recovery.Simulation;

namespace ZabbixDR.Engine.Tests.Checks.Diagnosis;

/// <summary>Debug-DrDeployment finds what readiness and the scenario find, and each reports it with its id.</summary>
public sealed class SharedRulesTests
{
    private const string Primary = "pg-a";
    private const string Data = "/var/lib/postgresql/17/main";
    private const string Stanza = $"[zabbix-cluster]\npg1-path={Data}\n";

    private static readonly string s_info =
        File.ReadAllText(Path.Combine(AppContext.BaseDirectory, "PgBackRest", "Recorded", "2.55.1", "info.json"));

    private static readonly DateTimeOffset s_noon = new(2026, 1, 1, 12, 0, 0, TimeSpan.Zero);

    private readonly List<(string Path, string Text)> _files = [("/etc/os-release", "ID=debian\n")];
    private string _configuration = Stanza;
    private string? _configFile;
    private int _port = 5432;
    private PostgresPlace _place = new(Data, 17, "7711102339239284894");

    private PgArchiver _archiver = new()
    {
        Node = Primary,
        IsInRecovery = false,
        ArchivedCount = 1,
        FailedCount = 1,
        ArchiveMode = PgArchiveMode.On,
        ArchiveCommand = "pgbackrest --stanza=zabbix-cluster archive-push %p",
        ArchiveTimeout = TimeSpan.FromMinutes(1),
        LastArchivedTime = s_noon,
        ObservedAt = s_noon,
    };

    [Theory]
    [InlineData("", "/tmp/pgbackrest", "all.stop", "pgbackrest start")]
    [InlineData("", "/tmp/pgbackrest", "zabbix-cluster.stop", "pgbackrest --stanza=zabbix-cluster start")]
    [InlineData("[global]\nlock-path=/run/l", "/run/l", "all.stop", "pgbackrest start")]
    [InlineData("lock-path=/run/l", "/run/l", "zabbix-cluster.stop", "pgbackrest --stanza=zabbix-cluster start")]
    [InlineData("lock-path=/run/l", "/run/l", "all.stop", "pgbackrest --lock-path=/run/l start")]
    [InlineData("[global:archive-push]\nlock-path=/run/l", "/run/l", "all.stop", "pgbackrest --lock-path=/run/l start")]
    [InlineData("[global:archive-push]\nlock-path=/run/l", "/tmp/pgbackrest", "all.stop", "pgbackrest start")]
    [InlineData("[global:backup]\nlock-path=/run/l", "/run/l", "all.stop", "pgbackrest --lock-path=/run/l start")]
    public async Task A_stop_file_is_found_where_its_command_looks_and_the_advised_start_looks_there_too(
        string options, string folder, string name, string start)
    {
        _configuration = $"{Stanza}{options}\n";
        _files.Add((folder, $"{name}\nother.stop\n"));

        var result = await DebugAsync(new StanzaDiagnosis());
        var files = await ReadAsync(session => StopFile.ReadAsync(session, session.Nodes.Get(Primary), default));

        Assert.Equal((CheckStatus.Fail, "stanza.stopped"), (result.Status, result.Id));
        Assert.Contains($"{folder}/{name}", result.Finding, StringComparison.Ordinal);
        Assert.EndsWith($"as postgres on the node: {start}", result.Remediation, StringComparison.Ordinal);
        Assert.Equal([($"{folder}/{name}", start)], files.Select(file => (file.Path, string.Join(' ', file.Start))));
    }

    [Fact]
    public async Task The_advised_start_names_the_configuration_file_of_the_topology()
    {
        _configFile = "/srv/my backups.conf";
        _files.Add(("/tmp/pgbackrest", "all.stop\n"));

        var result = await DebugAsync(new StanzaDiagnosis());

        Assert.EndsWith(
            "pgbackrest '--config=/srv/my backups.conf' start", result.Remediation, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("", 5432, "stanza.ok", null)]
    [InlineData("pg1-port=5433", 5433, "stanza.ok", null)]
    [InlineData("[zabbix-cluster:backup]\npg1-port=5433", 5432, "stanza.port-differs", "PortDiffers")]
    [InlineData("pg1-port=5999", 5432, "stanza.port-differs", "PortDiffers")]
    [InlineData("", 5433, "stanza.port-differs", "PortDiffers")]
    public async Task Without_a_port_pgBackRest_connects_to_5432(string options, int port, string id, string? error)
    {
        (_configuration, _port) = ($"{Stanza}{options}\n", port);

        Assert.Equal((id, error), ((await DebugAsync(new StanzaDiagnosis())).Id, await TestStanzaAsync()));
    }

    [Theory]
    [InlineData($"[zabbix-cluster]\npg1-path={Data}/", "stanza.ok", null)]
    [InlineData("[zabbix-cluster]\npg1-path=/srv", "stanza.data-directory-differs", "DataDirectoryDiffers")]
    [InlineData("[zabbix-cluster]\npg1-user=postgres", "stanza.data-directory-differs", null)]
    [InlineData($"{Stanza}pg1-socket-path=/tmp", "stanza.socket-differs", null)]
    [InlineData($"{Stanza}backup-standby=y", "stanza.no-standby", null)]
    [InlineData($"[other]\npg1-path={Data}", "stanza.section-missing", null)]
    public async Task A_configuration_that_misses_the_server_has_its_ids(string text, string id, string? error)
    {
        _configuration = text;

        var result = await DebugAsync(new StanzaDiagnosis());

        Assert.Equal((id, error), (result.Id, await TestStanzaAsync()));
        Assert.NotEmpty(result.Evidence);
    }

    [Theory]
    [InlineData(18, "stanza.other-version", "StanzaOfOtherVersion")]
    [InlineData(17, "stanza.other-database", "StanzaOfOtherDatabase")]
    public async Task A_stanza_of_another_database_has_its_ids(int version, string id, string error)
    {
        _place = _place with { Version = version, SystemIdentifier = "1" };

        Assert.Equal((id, error), ((await DebugAsync(new StanzaDiagnosis())).Id, await TestStanzaAsync()));
    }

    [Theory]
    [InlineData(PgArchiveMode.On, -1, "archiving.ok", null)]
    [InlineData(PgArchiveMode.On, 1, "archiving.failing", "ArchivingStopped")]
    [InlineData(PgArchiveMode.Off, 1, "archiving.mode-off", "ArchivingStopped")]
    public async Task An_archiver_that_is_off_or_failed_after_its_last_success_has_its_ids(
        PgArchiveMode mode, int failedAfter, string id, string? error)
    {
        _archiver = _archiver with { ArchiveMode = mode, LastFailedTime = s_noon.AddMinutes(failedAfter) };

        Assert.Equal((id, error), ((await DebugAsync(new ArchivingDiagnosis())).Id, await TestStanzaAsync()));
    }

    // The first fault on the primary, or else its first result.
    private Task<DrCheck> DebugAsync(ICheck check) => ReadAsync(async session =>
    {
        var context = new CheckContext(session, new CheckThresholds(), default)
        {
            Parts = Engine.Observation.StateParts.ServerRoles,
        };
        var results = await CheckRun.RunAsync(check, context, default);
        return results.OrderBy(one => one.Status == CheckStatus.Pass).First(one => one.Node is Primary or null);
    });

    private Task<string?> TestStanzaAsync() => ReadAsync(async session =>
        (await DrException.TryAsync(
            async () => (await StanzaCheck.RunAsync(session, TimeSpan.FromMinutes(1), default)).Stanzas)).Failure?.Id);

    private async Task<T> ReadAsync<T>(Func<DeploymentSession, Task<T>> read)
    {
        var (world, usual) = (new SimulatedDeployment(0), SimulatedTopology.Of);
        var topology = usual with
        {
            Postgres = usual.Postgres! with { Port = _port },
            PgBackRest = usual.PgBackRest! with { ConfigFile = _configFile },
        };
        (string, string)[] files = [.. _files, (_configFile ?? "/etc/pgbackrest/pgbackrest.conf", _configuration)];
        var reach = new DeploymentReach(
            node => new Host(node, new TextNode(node, files)),
            null!,
            node => new PatroniRest(node, topology.Patroni!, new SimulatedPatroniApi(world.Node(node.Name))),
            new Servers(this, world.Session.Postgres),
            world.Session.Journals);
        await using var session = DeploymentSession.Of(topology, reach);
        await using var shared = new SharedReads();
        return await shared.Start(() => read(session));
    }

    private sealed class Host(DrTopologyNode definition, TextNode files)
        : WrappedNode(new UnseenNode(definition)), INode
    {
        Task<CommandResult> INode.RunAsync(ObservingCommand command, CancellationToken cancellation) =>
            command.Program == "pgbackrest"
                ? Task.FromResult(new CommandResult(0, s_info, ""))
                : files.RunAsync(command, cancellation);

        protected override Task<CommandResult> ChangeAsync(
            ChangingCommand command, Func<ChangingCommand, Task<CommandResult>> run) => run(command);
    }

    private sealed class Servers(SharedRulesTests test, PostgresClient simulated)
        : PostgresClient(new PostgresSettings { Version = 17 })
    {
        public override Task<PostgresStatus> GetStatusAsync(INode node, CancellationToken cancellation) =>
            simulated.GetStatusAsync(node, cancellation);

        internal override Task<T> ReadInAsync<T>(
            INode node,
            string? database,
            Func<PostgresSession, CancellationToken, Task<T>> read,
            CancellationToken cancellation)
        {
            var settings = new Dictionary<string, string>
            {
                ["port"] = $"{test._port}",
                ["unix_socket_directories"] = "/var/run/postgresql",
            };
            object[] answers =
                [new[] { test._place }, new[] { test._archiver }, new[] { settings }, Array.Empty<PgSettingOrigin>()];
            return Task.FromResult(answers.OfType<T>().Single());
        }
    }
}
