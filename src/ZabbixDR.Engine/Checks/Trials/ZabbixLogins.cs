using System.Net;
using ZabbixDR.Engine.Deployment;
using ZabbixDR.Engine.Nodes;
using ZabbixDR.Engine.Nodes.Secrets;
using ZabbixDR.Engine.Observation;
using ZabbixDR.Engine.Postgres;
using ZabbixDR.Engine.Zabbix;

namespace ZabbixDR.Engine.Checks.Trials;

/// <summary>The logins of one Zabbix server to its database.</summary>
/// <param name="Own">At each address in DBHost.</param>
/// <param name="Direct">At each server and pooler, past the load balancer.</param>
/// <param name="BehindPoolers">From each pooler to its server.</param>
internal sealed record ZabbixLogins(
    IReadOnlyList<LoginTrial> Own, IReadOnlyList<DirectLogin> Direct, IReadOnlyList<LoginTrial> BehindPoolers)
{
    // A pooler logs in to its server only for a query.
    private const string Query = "SELECT 1";

    /// <exception cref="DrException">Those of <see cref="INode"/> on the Zabbix server's node.</exception>
    public static async Task<ZabbixLogins> TryAsync(
        DeploymentSession deployment, DeploymentState state, INode node, ZabbixStartup zabbix, CancellationToken stop)
    {
        var addresses = zabbix.Databases;
        var own = Task.WhenAll(addresses.DefaultIfEmpty().Select(address => TryAt(address, zabbix.Login(address))));
        var direct = Task.WhenAll(
            from server in state.Servers
            where addresses.Count > 0
            from address in AddressesOf(state, server)
            where !addresses.Any(used => used.Port == address.Port && ServerAt(state, used) == server)
            select DirectAsync(server, address));
        var behind = Task.WhenAll(state.Servers.Where(server => state.Topology.Pooler is not null)
            .Select(server => PoolerLogins.TryAsync(state, deployment.Nodes.Get(server.Name), server, zabbix, stop)));
        await Task.WhenAll(own, direct, behind).ConfigureAwait(false);
        return new ZabbixLogins(
            await own.ConfigureAwait(false), await direct.ConfigureAwait(false), await behind.ConfigureAwait(false));

        async Task<DirectLogin> DirectAsync(ServerReading server, DatabaseAddress address)
        {
            var isPooler = address.Port == state.Topology.Pooler?.Port;
            var trial = await TryAt(address, PastBalancer(state, zabbix, address), server).ConfigureAwait(false);
            var usesOther = addresses.All(used => used.Port != address.Port)
                && AddressesOf(state, server).Any(other => addresses.Any(used => used.Port == other.Port));
            return new DirectLogin(isPooler, trial with { IsOptional = usesOther });
        }

        Task<LoginTrial> TryAt(DatabaseAddress? address, PsqlLogin login, ServerReading? server = null) =>
            Trial(state, zabbix, address, server ?? ServerAt(state, address))
                .RunAsync(() => login.TryAsync(node, Query, stop));
    }

    public IEnumerable<DrCheck> Evaluate(string node) =>
    [
        .. Own.Select(trial => trial.Evaluate(node)),
        .. Direct.Select(login => EvaluateDirect(node, login)),
        .. BehindPoolers.Select(trial => trial.Evaluate(node)),
    ];

    // A firewall or pg_hba.conf may admit only the load balancer. If no server accepts the direct way while Zabbix's
    // own way works, that is by design. If the servers differ, one of them is wrong.
    private DrCheck EvaluateDirect(string node, DirectLogin login)
    {
        var isByDesign = !Direct.Any(other => other.IsPooler == login.IsPooler && other.Trial.IsAccepted)
            && (Own.Any(trial => trial.IsAccepted) || login.Trial.Result?.Outcome == LoginOutcome.Unreachable);
        return isByDesign && login.Trial.Result is { } result
            ? Unexamined.ByDesign(
                node, $"{login.Trial.Subject} cannot be tried: no server admits this host directly ({result.Text})")
            : login.Trial.Evaluate(node);
    }

    private static LoginTrial Trial(
        DeploymentState state, ZabbixStartup zabbix, DatabaseAddress? address, ServerReading? server)
    {
        var place = address?.Port switch
        {
            null => "its socket",
            var port when server is not null && port == state.Topology.Pooler?.Port =>
                $"PgBouncer on {server} ({address})",
            var port when server is not null && port == NodeTrials.AddressOf(state, server).Port =>
                $"PostgreSQL on {server} ({address})",
            _ => $"{address}",
        };
        var remedy = "Make the role's password (ALTER ROLE on the primary), DBUser, DBPassword and DBName in "
            + $"{zabbix.Path} and a pooler's auth_file agree, or correct that server's pg_hba.conf or certificate.";
        return new LoginTrial($"Zabbix's database login at {place}", remedy)
        {
            Down = server is null ? null : NodeTrials.WhyDown(state, server),
        };
    }

    private static ServerReading? ServerAt(DeploymentState state, DatabaseAddress? address) =>
        state.Servers.FirstOrDefault(one => address is not null && state.Node(one.Name).IsCalled(address.Address));

    private static IEnumerable<DatabaseAddress> AddressesOf(DeploymentState state, ServerReading server)
    {
        var address = NodeTrials.AddressOf(state, server);
        return state.Topology.Pooler is { } pooler ? [address, address with { Port = pooler.Port }] : [address];
    }

    // The certificate and ~/.pgpass are for the name in DBHost, whichever server answers there.
    private static PsqlLogin PastBalancer(DeploymentState state, ZabbixStartup zabbix, DatabaseAddress address)
    {
        var login = zabbix.Login(address);
        var variables = new Dictionary<string, Secret>(login.Variables);
        if (zabbix.Databases is [var only] && ServerAt(state, only) is null
            && IPAddress.TryParse(address.Address, out _))
        {
            variables["PGHOSTADDR"] = new Secret(address.Address);
            return login with { Host = only.Address, Variables = variables };
        }

        if (zabbix["DBTLSConnect"] == "verify_full")
        {
            variables["PGSSLMODE"] = new Secret("verify-ca");
        }

        return login with { Variables = variables };
    }
}

/// <summary>A login at PostgreSQL or the pooler of one server.</summary>
internal sealed record DirectLogin(bool IsPooler, LoginTrial Trial);
