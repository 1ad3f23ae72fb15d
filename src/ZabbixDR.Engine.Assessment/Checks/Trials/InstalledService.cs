using ZabbixDR.Engine.Cluster;
using ZabbixDR.Engine.Nodes.Files;
using ZabbixDR.Engine.Nodes.Units;
using ZabbixDR.Engine.Zabbix;

namespace ZabbixDR.Engine.Checks.Trials;

/// <summary>The programs that a service of a node starts next.</summary>
/// <param name="Programs">The main one comes first. There is none if a script or a container starts it.</param>
internal sealed record InstalledService(IReadOnlyList<ProgramReading> Programs)
{
    public const string Patroni = "Patroni";
    public const string Postgres = "PostgreSQL";
    public const string Etcd = "etcd";
    public const string Pooler = "PgBouncer";
    public const string PgBackRest = "pgBackRest";
    public const string Zabbix = "Zabbix server";

    private static readonly string[] s_ofInstance = ["postgres", "pg_ctl", "pg_controldata"];

    private static readonly string[] s_ofPostgres =
        ["postgres", "pg_ctl", "pg_controldata", "pg_isready", "pg_basebackup", "pg_rewind"];

    /// <summary>The version of the data that it will open: PG_VERSION, or that of Zabbix's schema.</summary>
    public Fact<Version> DataVersion { get; init; }

    /// <summary>Read for a Zabbix server.</summary>
    public Fact<DatabaseLimits> Limits { get; init; }

    /// <summary>Reads all services of all nodes.</summary>
    public static Task<NodeFact<InstalledService>[]> ReadAllAsync(
        DeploymentSession deployment, DeploymentState state, CancellationToken stop)
    {
        var (topology, nodes) = (state.Topology, deployment.Nodes);
        var schema = new Lazy<Task<Fact<Version>>>(() => ReadSchemaAsync(deployment, state, stop));
        return NodeTrials.AllAsync(
            NodeTrials.OnEachAsync(
                state, NodeTrials.Patronis(deployment), Patroni, node => OfRole(node, NodeRole.Postgres, "patroni")),
            NodeTrials.OnEachAsync(
                state, NodeTrials.Patronis(deployment), Postgres, node => OfPostgresAsync(topology, node, stop)),
            NodeTrials.OnEachAsync(
                state, NodeTrials.SingleServers(deployment), Postgres, node => OfInstanceAsync(topology, node, stop)),
            NodeTrials.OnEachAsync(state, nodes.With(NodeRole.Etcd), Etcd, node => OfRole(node, NodeRole.Etcd, "etcd")),
            NodeTrials.OnEachAsync(
                state,
                NodeTrials.Poolers(deployment),
                Pooler,
                node => OfUnitAsync(node, topology.Pooler!.Unit, "pgbouncer", stop)),
            NodeTrials.OnEachAsync(state, NodeTrials.PgBackRests(deployment), PgBackRest, OfPgBackRestAsync),
            NodeTrials.OnEachAsync(state, nodes.With(NodeRole.ZabbixServer), Zabbix, OfZabbixAsync));

        async Task<InstalledService> OfRole(INode node, NodeRole role, string name)
        {
            var paths = await new SettingsReader(topology, node, stop).PathsAsync().ConfigureAwait(false);
            return await OfUnitAsync(node, paths.UnitOf(role)!, name, stop).ConfigureAwait(false);
        }

        async Task<InstalledService> OfPgBackRestAsync(INode node) => new(await ProgramReading.ReadAsync(
            node, deployment.PgBackRest.UserOn(node.Definition), new Dictionary<string, string>(), ["pgbackrest"], stop)
            .ConfigureAwait(false));

        async Task<InstalledService> OfZabbixAsync(INode node) =>
            await OfRole(node, NodeRole.ZabbixServer, "zabbix_server").ConfigureAwait(false) with
            {
                DataVersion = await schema.Value.ConfigureAwait(false),
                Limits = SourceOf(state) is { } server
                    ? await DrException.TryAsync(() => ReadLimitsAsync(node, server)).ConfigureAwait(false)
                    : default(Fact<DatabaseLimits>),
            };

        async Task<DatabaseLimits> ReadLimitsAsync(INode node, ServerReading server)
        {
            var limits = await deployment.Postgres
                .ReadInAsync(nodes.Get(server.Name), null, DatabaseLimits.ReadAsync, stop).ConfigureAwait(false);
            var startup = await new SettingsReader(topology, node, stop).ZabbixAsync().ConfigureAwait(false);
            return limits with { AllowsUnsupported = startup["AllowUnsupportedDBVersions"] == "1" };
        }
    }

    private static async Task<InstalledService> OfUnitAsync(
        INode node, string name, string program, CancellationToken stop)
    {
        var unit = await UnitDefinition.ReadAsync(node, name, stop).ConfigureAwait(false);
        if (unit.Command.Count == 0)
        {
            return new([new ProgramReading(name, 127, "the unit is missing or masked")]);
        }

        return (program == "etcd" ? ProgramReading.OfEtcd(unit) : ProgramReading.Of(unit, program)) is { } path
            ? new(await ProgramReading.ReadAsync(node, unit.User, unit.Variables, [path], stop).ConfigureAwait(false))
            : new([]);
    }

    private static async Task<InstalledService> OfPostgresAsync(DrTopology topology, INode node, CancellationToken stop)
    {
        var own = await PatroniLogins.ReadAsync(topology, node, stop).ConfigureAwait(false);
        var folder = own.Text("postgresql", "bin_dir") is { Length: > 0 } set ? $"{set.TrimEnd('/')}/" : "";
        var programs = s_ofPostgres.Select(name => folder + (own.Text("postgresql", "bin_name", name) ?? name))
            .ToList();
        var data = own.File.DataDirectory is ['/', ..] directory
            ? await NodeFiles.ReadTextAsync(node, $"{directory}/PG_VERSION", stop, own.User).ConfigureAwait(false)
            : null;
        return new(await ProgramReading.ReadAsync(node, own.User, own.Variables, programs, stop).ConfigureAwait(false))
        {
            DataVersion = new(ProgramReading.Parse(data ?? $"{topology.Postgres!.Version}")),
        };
    }

    private static async Task<InstalledService> OfInstanceAsync(DrTopology topology, INode node, CancellationToken stop)
    {
        var paths = await new SettingsReader(topology, node, stop).PathsAsync().ConfigureAwait(false);
        var (user, variables) = (topology.Postgres!.User, new Dictionary<string, string>());
        var programs = s_ofInstance.Select(name => $"{paths.PostgresBinDirectory}/{name}").ToList();
        var data = await NodeFiles.ReadTextAsync(node, $"{paths.PostgresDataDirectory}/PG_VERSION", stop, user)
            .ConfigureAwait(false);
        return new(await ProgramReading.ReadAsync(node, user, variables, programs, stop).ConfigureAwait(false))
        {
            DataVersion = new(ProgramReading.Parse(data ?? $"{topology.Postgres.Version}")),
        };
    }

    private static ServerReading? SourceOf(DeploymentState state) =>
        state.Primary ?? state.Servers.FirstOrDefault(one => one.HaNodes.Value is not null);

    private static async Task<Fact<Version>> ReadSchemaAsync(
        DeploymentSession deployment, DeploymentState state, CancellationToken stop)
    {
        if (SourceOf(state) is not { } server)
        {
            return default;
        }

        var node = deployment.Nodes.Get(server.Name);
        return await DrException.TryAsync(() => ZabbixVersion.ReadAsync(deployment.Postgres, node, stop))
            .ConfigureAwait(false);
    }
}
