using ZabbixDR.Engine.Observation.Diagnosis;
using ZabbixDR.Engine.Observation.Drift;
using ZabbixDR.Engine.PgBackRest.Info;
using ZabbixDR.Engine.PgBackRest.Repository;
using ZabbixDR.Engine.Runs.Leftovers;
using ZabbixDR.Engine.Zabbix;

namespace ZabbixDR.Engine.Observation;

/// <summary>All answers of one look at the deployment, before any rule has judged them.</summary>
/// <param name="At">The time of the answers, by the clock of this machine.</param>
internal sealed record Readings(DrTopology Topology, DateTimeOffset At)
{
    public StateParts Parts { get; init; } = StateParts.All;

    public IReadOnlyList<NodeReading> Nodes { get; init; } = [];

    public IReadOnlyList<EtcdReading> Etcd { get; init; } = [];

    public IReadOnlyList<ServerReading> Servers { get; init; } = [];

    public IReadOnlyList<ZabbixReading> Zabbix { get; init; } = [];

    public Fact<StanzaContent> Backups { get; init; }

    public Descriptions Descriptions { get; init; } = new();

    /// <summary>Advice and the plan that lifts blocks add them.</summary>
    public RunLeftovers Leftovers { get; init; } = RunLeftovers.None;

    /// <summary>The repositories as each server sees them. Only <see cref="ReadRepositoryViews"/> adds them.</summary>
    public IReadOnlyList<RepositoryView> RepositoryViews { get; init; } = [];

    /// <summary>Whether Zabbix's values arrive. The profile Observe cannot read them.</summary>
    public Fact<ZabbixCollection> Collection { get; init; }

    /// <summary>Only <see cref="ReadDiagnosis"/> reads them, and not with the profile Observe.</summary>
    public Fact<AlertReading> Alerts { get; init; }

    /// <summary>Only <see cref="ReadDiagnosis"/> reads it.</summary>
    public Fact<BackupHistory> BackupHistory { get; init; }

    /// <summary>Only <see cref="ReadDiagnosis"/> reads them.</summary>
    public Fact<DueBackups> DueBackups { get; init; }

    /// <summary>Only <see cref="ReadDiagnosis"/> reads it.</summary>
    public Fact<OldEtcdCluster> OldEtcdCluster { get; init; }

    /// <summary>Only <see cref="ReadDiagnosis"/> reads it.</summary>
    public Fact<History.RecentWal> RecentWal { get; init; }

    /// <summary>Only <see cref="ReadDiagnosis"/> reads them.</summary>
    public Fact<IReadOnlyList<History.SecondWriter>> SecondWriters { get; init; }

    /// <summary>The listings of the repositories. They are read only if a foreign timeline is suspected.</summary>
    public Fact<IReadOnlyList<RepositoryContent>> Archives { get; init; }

    /// <summary>The standbys whose restore_command has been waiting for a repository.</summary>
    public IReadOnlyList<string> WaitForArchive { get; init; } = [];

    /// <summary>The nodes that lack the mount of a repository.</summary>
    public IReadOnlyList<(string Node, RepositorySettings Repository)> Unmounted { get; init; } = [];

    /// <summary>What a single server's host stores on which disk. A cluster has no such fact.</summary>
    public Fact<Storage.HostStorage> Storage { get; init; }

    /// <summary>The nodes that do not follow, and that cannot connect to the primary or to etcd.</summary>
    public IReadOnlyList<string> CutOff { get; init; } = [];
}
