using ZabbixDR.Engine.Nodes.Sudo;
using ZabbixDR.Engine.Observation.SingleServer;
using ZabbixDR.Engine.Patroni;
using ZabbixDR.Engine.Patroni.Documents;
using ZabbixDR.Engine.Zabbix;

namespace ZabbixDR.Engine.Observation;

/// <summary>The answers of Patroni and PostgreSQL on one node. Its database also has Zabbix's own state.</summary>
/// <param name="Patroni">The answers of its Patroni.</param>
/// <param name="Facts">The answers of its PostgreSQL, if <see cref="StateParts.ServerDetails"/> were read.</param>
internal sealed record ServerReading(DrTopologyNode Node, PatroniView Patroni, Fact<ServerFacts> Facts)
{
    // Prints the value alone: the line may have a password.
    private const string ConnectQuery =
        @"s/^[^;#]*connect_query.*synchronous_commit *\(=\|to\) *'*\([a-z_0-9]*\).*/\2/Ip";

    public string Name => Node.Name;

    /// <summary>The role of its PostgreSQL: read by itself, or else as a part of <see cref="Facts"/>.</summary>
    public ServerState Postgres
    {
        get => field ?? (Facts.Value is { } facts ? ServerState.Of(facts.Status) : ServerState.Of(Facts.Unknown!));
        init;
    }

    /// <summary>Whether PostgreSQL says that it accepts writes; null if that is not known.</summary>
    public bool? AcceptsWrites => Postgres is { Unknown: null } known ? known.IsWritable : null;

    /// <summary>Whether its own Patroni reports a running primary; null if that does not answer.</summary>
    public bool? IsPrimaryByPatroni =>
        Patroni.Status is { } status ? PatroniReading.Status(status).IsRunningPrimary : null;

    /// <summary>By the word of PostgreSQL, or of Patroni if PostgreSQL did not answer; null if neither did.</summary>
    public bool? IsWriter => AcceptsWrites ?? IsPrimaryByPatroni;

    /// <summary>Whether its role is unknown although its host may be on: it is late, or refuses the question.</summary>
    public bool MayWriteUnseen => IsWriter is null && Postgres.Unknown is { MayBeOff: false };

    /// <summary>Whether it accepts writes, and its Patroni or its <see cref="Instance"/> confirms it.</summary>
    public bool IsProvenPrimary =>
        AcceptsWrites is true && (IsPrimaryByPatroni is true || Instance.Value is { Objection: null });

    /// <summary>Whether a single server is the one of the topology. A member of a cluster has no such fact.</summary>
    public Fact<ServerInstance> Instance { get; init; }

    /// <summary>Whether it is proven to have nothing but what initdb creates. Only a rebuild asks.</summary>
    public bool IsEmpty { get; init; }

    public Fact<DatabaseSoftware> Software { get; init; }

    /// <summary>What a rebuild would meet. It is read for a standby that may need one.</summary>
    public Fact<Diagnosis.RebuildCheck> Rebuild { get; init; }

    /// <summary>The relations with damaged pages, as far as they could be named.</summary>
    public IReadOnlyList<string> DamagedRelations { get; init; } = [];

    /// <summary>Whether it has no checksums, and a page that its log reports is still invalid.</summary>
    public bool HasInvalidPage { get; init; }

    /// <summary>The relations that a backup lacks, and whose file this server has lost; null if not read.</summary>
    public IReadOnlyList<string>? LostFiles { get; init; }

    /// <summary>Zabbix's servers, as this copy of the database has them.</summary>
    public Fact<IReadOnlyList<ZabbixHaNode>> HaNodes { get; init; }

    /// <summary>When <see cref="HaNodes"/> came. The reading may have waited much longer for other answers.</summary>
    public DateTimeOffset? HaNodesAt { get; init; }

    public Fact<IReadOnlyList<ZabbixProxy>> Proxies { get; init; }

    /// <summary>The TCP ports on which the node listens.</summary>
    public Fact<IReadOnlyList<(int Port, bool IsPublic)>> Listeners { get; init; }

    /// <summary>The values that the pooler's connect_query gives synchronous_commit.</summary>
    public Fact<IReadOnlyList<string>> PoolerCommits { get; init; }

    /// <summary>The settings of its Patroni. A login that only observes does not read them.</summary>
    public Fact<MemberSettings> Settings { get; init; }

    public static async Task<ServerReading> ReadAsync(DeploymentSession deployment, INode node, Deadline deadline)
    {
        var (topology, name) = (deployment.Topology, node.Name);
        var patroni = ReadPatroniAsync(deployment, node, deadline);
        var facts = deadline.AskAsync(
            name,
            "Asking PostgreSQL",
            stop => ServerFacts.ReadAsync(deployment.Postgres, node, topology.Postgres!.Database, stop));
        var listeners = deadline.AskAsync(name, "Listing ports", stop => DatabaseProbe.ListenersAsync(node, stop));
        var pooler = topology is { Pooler: { } settings, Postgres.MonitorUser: null }
            ? deadline.AskAsync(name, "Reading the pooler's settings", stop => ReadPoolerAsync(node, settings, stop))
            : Task.FromResult<Fact<IReadOnlyList<string>>>(default);
        var own = topology is { Patroni: not null, Postgres.MonitorUser: null }
            ? deadline.AskAsync(name, "Reading patroni.yml", stop => MemberSettings.ReadAsync(topology, node, stop))
            : Task.FromResult<Fact<MemberSettings>>(default);
        var instance = ReadInstanceAsync(deployment, node, deadline);
        var zabbix = await ReadZabbixAsync(deployment.Postgres, node, deadline).ConfigureAwait(false);
        var view = await patroni.ConfigureAwait(false);
        return new ServerReading(node.Definition, view, await facts.ConfigureAwait(false))
        {
            Software = zabbix.Software,
            HaNodes = zabbix.HaNodes,
            HaNodesAt = zabbix.HaNodesAt,
            Proxies = zabbix.Proxies,
            Listeners = await listeners.ConfigureAwait(false),
            PoolerCommits = await pooler.ConfigureAwait(false),
            Settings = await own.ConfigureAwait(false),
            Instance = await instance.ConfigureAwait(false),
        };
    }

    /// <summary>Reads the role and Patroni's cluster, without the details.</summary>
    public static async Task<ServerReading> ReadRoleAsync(DeploymentSession deployment, INode node, Deadline deadline)
    {
        var patroni = ReadPatroniAsync(deployment, node, deadline);
        var instance = ReadInstanceAsync(deployment, node, deadline);
        var (postgres, failure) = await deadline
            .AskAsync(node.Name, "Asking PostgreSQL", stop => ServerState.ReadAsync(deployment.Postgres, node, stop))
            .ConfigureAwait(false);
        return new ServerReading(node.Definition, await patroni.ConfigureAwait(false), default)
        {
            Postgres = postgres ?? ServerState.Of(failure!),
            Instance = await instance.ConfigureAwait(false),
        };
    }

    public override string ToString() => Name;

    private static Task<Fact<ServerInstance>> ReadInstanceAsync(
        DeploymentSession deployment, INode node, Deadline deadline) =>
        ServerInstance.Reader(deployment, node) is { } read
            ? deadline.AskAsync(node.Name, "Comparing PostgreSQL with the topology", read)
            : Task.FromResult<Fact<ServerInstance>>(default);

    private static async Task<PatroniView> ReadPatroniAsync(DeploymentSession deployment, INode node, Deadline deadline)
    {
        if (deployment.Topology.Patroni is null)
        {
            return PatroniView.Failed(node.Definition, null);
        }

        // Without etcd, the questions about the cluster hang. They end early, so that the member's own status counts.
        var view = await AskAsync(deadline.Limit * 0.8).ConfigureAwait(false);
        var isClusterLate = view.ClusterFailure?.Kind == DrErrorKind.Timeout
            || view is { Cluster: not null, Config: null };
        var isOpen = view.Failure?.Kind == DrErrorKind.Timeout
            ? deadline.CanExtend
            : isClusterLate && await deadline.IsExtendedAsync().ConfigureAwait(false);
        var again = isOpen ? await AskAsync(deadline.Left * 0.9).ConfigureAwait(false) : null;
        return again is null || (again.Status is null && view.Status is not null) ? view : again;

        async Task<PatroniView> AskAsync(TimeSpan each)
        {
            var (answer, failure) = await deadline
                .AskAsync(node.Name, "Asking Patroni", stop => deployment.Patroni.ReadViewAsync(node, each, stop))
                .ConfigureAwait(false);
            return answer ?? PatroniView.Failed(node.Definition, failure);
        }
    }

    private static async Task<IReadOnlyList<string>> ReadPoolerAsync(
        INode node, PoolerSettings pooler, CancellationToken cancellation)
    {
        // sed ends with 2 if there is no such file.
        var command = new ObservingCommand("sed", "-n", ConnectQuery, "--", pooler.ConfigFile)
        {
            User = RunAs.Root,
            AcceptedExitCodes = [0, 2],
        };
        var printed = await node.RunAsync(command, cancellation).ConfigureAwait(false);
        return [.. printed.Lines.Where(line => line.Length > 0)];
    }

    // What was read stays known if a later question fails.
    private static async Task<ZabbixFacts> ReadZabbixAsync(PostgresClient postgres, INode node, Deadline deadline)
    {
        var (session, failure) = await deadline
            .AskAsync(node.Name, "Opening Zabbix's database", stop => postgres.OpenAsync(node, null, stop))
            .ConfigureAwait(false);
        if (session is null)
        {
            return new ZabbixFacts(new(null, failure), new(null, failure), new(null, failure));
        }

        await using (session.ConfigureAwait(false))
        {
            var software = await deadline
                .AskAsync(node.Name, "Reading the extensions", stop => DatabaseSoftware.ReadAsync(session, stop))
                .ConfigureAwait(false);
            var servers = await deadline.AskAsync(
                node.Name, "Reading ha_node", stop => ZabbixDatabase.ReadHaNodesAsync(session, node.Name, stop))
                .ConfigureAwait(false);
            var at = Clock.Now;
            var proxies = servers.Value is null ? new(null, servers.Unknown) : await deadline
                .AskAsync(node.Name, "Reading Zabbix's proxies", stop => ZabbixDatabase.ReadProxiesAsync(session, stop))
                .ConfigureAwait(false);
            return new ZabbixFacts(software, servers, proxies, at);
        }
    }

    private sealed record ZabbixFacts(
        Fact<DatabaseSoftware> Software,
        Fact<IReadOnlyList<ZabbixHaNode>> HaNodes,
        Fact<IReadOnlyList<ZabbixProxy>> Proxies,
        DateTimeOffset? HaNodesAt = null);
}
