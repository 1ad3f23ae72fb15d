using System.Collections.Concurrent;
using ZabbixDR.Engine.Configuration;
using ZabbixDR.Engine.Etcd;
using ZabbixDR.Engine.Nodes.Secrets;
using ZabbixDR.Engine.Patroni;
using ZabbixDR.Engine.PgBackRest;
using ZabbixDR.Engine.PgBackRest.Wal;
using ZabbixDR.Engine.Zabbix;

namespace ZabbixDR.Engine.Deployment;

/// <summary>An open deployment: its topology, its nodes and the clients of its services.</summary>
public sealed class DeploymentSession : IAsyncDisposable
{
    private const LazyThreadSafetyMode Once = LazyThreadSafetyMode.ExecutionAndPublication;
    private readonly SessionAccess _access;
    private readonly Lazy<EtcdCluster> _etcd;
    private readonly Lazy<PatroniClient> _patroni;
    private readonly Lazy<PgBackRestClient> _pgBackRest;
    private readonly Lazy<PostgresClient> _postgres;

    private DeploymentSession(DrTopology topology, IReadOnlyList<TopologyDiagnostic> warnings, SessionAccess access)
    {
        _access = access;
        Topology = topology;
        Layout = topology.Layout();
        Warnings = warnings;
        Nodes = new NodeSet(topology, access);
        Configuration = OpenArchives();
        _etcd = new(() => new EtcdCluster(topology, OfCluster(topology.Etcd, "etcd"), Nodes, access.Secrets), Once);
        _patroni = new(
            () => new PatroniClient(
                OfCluster(topology.Patroni, "patroni"), Nodes.With(NodeRole.Postgres), access.Secrets),
            Once);
        _pgBackRest = new(() => PgBackRestOf(topology), Once);
        _postgres = new(() => new PostgresClient(Require(topology, topology.Postgres, "postgres")), Once);
    }

    private DeploymentSession(DrTopology topology, DeploymentReach reach)
    {
        _access = new SessionAccess();
        Topology = topology;
        Layout = topology.Layout();
        Warnings = [];
        Nodes = new NodeSet(topology, reach.Node);
        Configuration = OpenArchives();
        Journals = reach.Journals;
        _etcd = new(
            () => new EtcdCluster(topology, OfCluster(topology.Etcd, "etcd"), Nodes, _access.Secrets, reach.Etcd),
            Once);
        _patroni = new(
            () => new PatroniClient(
                OfCluster(topology.Patroni, "patroni"), Nodes.With(NodeRole.Postgres), reach.Patroni),
            Once);
        _pgBackRest = new(() => PgBackRestOf(topology), Once);
        _postgres = new(() => reach.Postgres, Once);
    }

    /// <summary>The topology: what should exist.</summary>
    public DrTopology Topology { get; }

    /// <summary>Whether Patroni runs PostgreSQL, or systemd runs a single server.</summary>
    public IServerLayout Layout { get; }

    /// <summary>The warnings about the topology file.</summary>
    public IReadOnlyList<TopologyDiagnostic> Warnings { get; }

    /// <summary>Notices for the user from work in the background.</summary>
    public SessionNotices Notices => _access.Notices;

    /// <summary>Reads the secrets that the topology refers to.</summary>
    internal SecretReader Secrets => _access.Secrets;

    /// <summary>Where the commit of a transaction was last seen. A search in the WAL looks there first.</summary>
    public ConcurrentDictionary<uint, PgLsn> SeenCommits { get; } = new();

    /// <summary>The <see cref="WalScope.TimeFactor"/> of the last listing that has begun.</summary>
    internal int ListingFactor { get; set; } = 1;

    /// <summary>The pairs of archived files that were compared; null where the second continues the first.</summary>
    internal ConcurrentDictionary<string, WalBreak?> SeenLinks { get; } = new(StringComparer.Ordinal);

    public NodeSet Nodes { get; }

    /// <summary>The journals of runs on this machine.</summary>
    internal ILineFiles Journals { get; } = StateFiles.Runs;

    /// <summary>The archives of the nodes' configuration files.</summary>
    public ConfigurationArchives Configuration { get; }

    /// <summary>etcd's members.</summary>
    /// <exception cref="DrException"><c>SectionMissing</c>, <c>ClusterRequired</c>.</exception>
    public EtcdCluster Etcd => _etcd.Value;

    /// <summary>Patroni's members.</summary>
    /// <exception cref="DrException"><c>SectionMissing</c>, <c>ClusterRequired</c>.</exception>
    public PatroniClient Patroni => _patroni.Value;

    /// <summary>pgBackRest.</summary>
    /// <exception cref="DrException"><c>SectionMissing</c>.</exception>
    public PgBackRestClient PgBackRest => _pgBackRest.Value;

    /// <summary>The PostgreSQL servers.</summary>
    /// <exception cref="DrException"><c>SectionMissing</c>.</exception>
    public PostgresClient Postgres => _postgres.Value;

    /// <summary>Reads the topology file. Opens no connection yet.</summary>
    /// <param name="topologyFile">Its absolute path.</param>
    /// <param name="access">Access data that the session adds to the topology's.</param>
    /// <exception cref="DrException"><c>TopologyUnreadable</c>, <c>TopologyInvalid</c>.</exception>
    public static DeploymentSession Open(string topologyFile, SessionAccess access)
    {
        var read = TopologyReader.Read(topologyFile);
        var warnings = read.Diagnostics.Where(finding => finding.Severity == DiagnosticSeverity.Warning);
        return new DeploymentSession(read.Require(), [.. warnings], access);
    }

    /// <summary>Reads the topology file again, for a new session with the logins of this one.</summary>
    /// <exception cref="DrException"><c>TopologyUnreadable</c>, <c>TopologyInvalid</c>.</exception>
    public DeploymentSession Reopen() => Open(Topology.Path, _access);

    /// <summary>A new session with the logins of this one, for a topology that is not in the file yet.</summary>
    internal DeploymentSession With(DrTopology topology) => new(topology, [], _access);

    /// <summary>Makes a session that reaches its nodes and services in another way than over the network.</summary>
    internal static DeploymentSession Of(DrTopology topology, DeploymentReach reach) => new(topology, reach);

    /// <summary>The session as the user sees it.</summary>
    public DrDeployment Describe() => new()
    {
        Name = Topology.Name,
        Path = Topology.Path,
        Sites = Layout.HasSites ? [.. Topology.Sites.Select(site => site.Name)] : [],
        Nodes = Topology.Nodes.Count,
        Warnings = Warnings,
    };

    /// <summary>Refuses a command that has no meaning for a single server.</summary>
    /// <param name="subject">What needs the cluster, if it is only a parameter.</param>
    /// <exception cref="DrException"><c>ClusterRequired</c>.</exception>
    public void RequireCluster(string subject = "This command")
    {
        if (!Layout.HasPatroni)
        {
            throw ClusterRequired(subject);
        }
    }

    /// <inheritdoc/>
    public ValueTask DisposeAsync()
    {
        if (_patroni.IsValueCreated)
        {
            _patroni.Value.Dispose();
        }

        return Nodes.DisposeAsync();
    }

    /// <summary>The reader of a node's settings: those on its host, or those in an archive.</summary>
    internal SettingsReader SettingsOf(INode node, CancellationToken cancellation, IArchivedFiles? archive = null) =>
        new(Topology, node, cancellation, archive);

    internal static PgBackRestClient PgBackRestOf(DrTopology topology) =>
        new(Require(topology, topology.PgBackRest, "pgbackrest"), topology.Postgres?.User ?? "postgres");

    private static T Require<T>(DrTopology topology, T? settings, string section)
        where T : class => settings ?? throw SectionMissing(topology, section);

    private T OfCluster<T>(T? settings, string section)
        where T : class
    {
        RequireCluster();
        return Require(Topology, settings, section);
    }

    /// <error>The command needs a cluster, and the topology describes a single PostgreSQL server.</error>
    private DrException ClusterRequired(string subject) => DrException.Saying(
        DrErrorKind.Precondition, $"{subject} needs a cluster, but {Topology.Name} is a single PostgreSQL server.");

    /// <error>The topology lacks a section that the command needs.</error>
    private static DrException SectionMissing(DrTopology topology, string section) => DrException.Of(
        DrErrorKind.Precondition,
        null,
        $"Reading section {section} of the topology",
        $"{topology.Path} has no section {section}",
        "Add the section to the file and connect again.");

    private ConfigurationArchives OpenArchives() => new(Topology, Nodes, _access.Secrets)
    {
        Repositories = () => CopiesInRepository.Of(this),
        KeptSetTimes = cancellation => KeptSetTimes.ReadAsync(this, cancellation),
        FindLibraries = (server, cancellation) => UsedLibraries.FindForCompressionAsync(this, server, cancellation),
        ReadCommands = cancellation =>
            ZabbixCommands.ReadAsync(Nodes.With(NodeRole.Postgres), Topology.Postgres, cancellation),
    };
}
