using ZabbixDR.Engine.Checks.Readiness;
using ZabbixDR.Engine.Checks.Readiness.Archiver;
using ZabbixDR.Engine.Checks.Readiness.Backups;
using ZabbixDR.Engine.Checks.Readiness.Cluster;
using ZabbixDR.Engine.Checks.Readiness.Configuration;
using ZabbixDR.Engine.Checks.Readiness.Etcd;
using ZabbixDR.Engine.Checks.Readiness.Nodes;
using ZabbixDR.Engine.Checks.Readiness.Patroni;
using ZabbixDR.Engine.Checks.Readiness.Recovery;
using ZabbixDR.Engine.Checks.Readiness.Repository;
using ZabbixDR.Engine.Checks.Readiness.Schedules;
using ZabbixDR.Engine.Checks.Readiness.Server;
using ZabbixDR.Engine.Checks.Readiness.Services;
using ZabbixDR.Engine.Checks.Readiness.Stanza;
using ZabbixDR.Engine.Checks.Readiness.Zabbix;

namespace ZabbixDR.Engine.Checks;

/// <summary>All readiness checks, in the order of their results.</summary>
public static class ReadinessChecks
{
    private static readonly (Layouts Layouts, IReadinessCheck Check)[] s_checks =
    [
        (Layouts.Both, new PointInTimePossible()),
        (Layouts.Both, new ServersReplaceable()),
        (Layouts.Both, new RecoveryWindowCurrent()),
        (Layouts.Both, new RecoveryTimeline()),
        (Layouts.Cluster, new EtcdRestorePossible()),
        (Layouts.Cluster, new EtcdRepairPossible()),
        (Layouts.Cluster, new FailoverPossible()),
        (Layouts.Both, new RebuildPossible()),
        (Layouts.Both, new RestoreProven()),
        (Layouts.Both, new KeptSetsRestored()),
        (Layouts.Both, new OlderProgramsPresent()),
        (Layouts.Both, new LeftoversRemoved()),
        (Layouts.Both, new RetentionResumed()),
        (Layouts.SingleServer, new UndoWithoutHistory()),
        (Layouts.Both, new LockFree()),
        (Layouts.Both, new BackupExists()),
        (Layouts.SingleServer, new BackupLogin()),
        (Layouts.Both, new RepositoryHostConnections()),
        (Layouts.Both, new BackupLabels()),
        (Layouts.Both, new BackupDue()),
        (Layouts.Both, new BackupAge()),
        (Layouts.Both, new FullBackupAge()),
        (Layouts.Both, new BackupPageErrors()),
        (Layouts.Both, new KeptBackupGuard()),
        (Layouts.Both, new BackupExpiry()),
        (Layouts.Both, new KeptBackupsPresent()),
        (Layouts.Both, new PageChecksums()),
        (Layouts.Both, new ChecksumFailures()),
        (Layouts.Both, new StanzaState()),
        (Layouts.Cluster, new RepositoryShared()),
        (Layouts.Both, new StanzaChecked()),
        (Layouts.Both, new ArchiverState()),
        (Layouts.Both, new WalFreeSpace()),
        (Layouts.Both, new ReplicationSlots()),
        (Layouts.Cluster, new RepositorySites()),
        (Layouts.SingleServer, new RepositoryLocation()),
        (Layouts.Both, new AsynchronousArchiving()),
        (Layouts.Both, new BucketProtection()),
        (Layouts.Both, new RepositoryEncryption()),
        (Layouts.Cluster, new ClusterLayout()),
        (Layouts.Cluster, new ClusterPrimary()),
        (Layouts.Cluster, new ClusterSyncStandby()),
        (Layouts.Cluster, new ClusterCandidate()),
        (Layouts.Cluster, new RestoreCommandLimit()),
        (Layouts.Cluster, new ClusterRewind()),
        (Layouts.Cluster, new ClusterLogins()),
        (Layouts.Cluster, new PatroniLogin()),
        (Layouts.Cluster, new PatroniConnections()),
        (Layouts.Cluster, new ClusterUnpaused()),
        (Layouts.Cluster, new PatroniFailsafe()),
        (Layouts.Cluster, new PatroniAfterCrash()),
        (Layouts.Cluster, new PatroniRestoreMethods()),
        (Layouts.Cluster, new WalSenderTimeout()),
        (Layouts.Cluster, new ApplyDelay()),
        (Layouts.Cluster, new LogLanguage(LayoutAdvice.Cluster)),
        (Layouts.SingleServer, new ServerUnmanaged()),
        (Layouts.SingleServer, new ServerRunning()),
        (Layouts.SingleServer, new AttachedStandbys()),
        (Layouts.SingleServer, new LogLanguage(LayoutAdvice.SingleServer)),
        (Layouts.Both, new Wraparound()),
        (Layouts.Both, new CollationVersions()),
        (Layouts.Both, new ZabbixServers()),
        (Layouts.Both, new FrontendServed()),
        (Layouts.Both, new AlertsDelivered()),
        (Layouts.Both, new ItemsSupported()),
        (Layouts.Both, new HistoryBackedUp()),
        (Layouts.Both, new ZabbixDatabasePath()),
        (Layouts.Cluster, new LoadBalancerSessions()),
        (Layouts.Cluster, new EtcdEndpoints()),
        (Layouts.Cluster, new EtcdWithoutQuorum()),
        (Layouts.Cluster, new EtcdAuthority()),
        (Layouts.Cluster, new EtcdUpgrade()),
        (Layouts.Cluster, new EtcdBootstrap()),
        (Layouts.Cluster, new EtcdVersionsFit()),
        (Layouts.Cluster, new EtcdMajority()),
        (Layouts.Cluster, new EtcdPeers()),
        (Layouts.Cluster, new EtcdQuota()),
        (Layouts.Cluster, new EtcdCertificates()),
        (Layouts.Cluster, new EtcdSnapshotAge()),
        (Layouts.Cluster, new EtcdSnapshotCopies()),
        (Layouts.Both, new TopologyCurrent()),
        (Layouts.Both, new ConfigurationAge()),
        (Layouts.Both, new ConfigurationCurrent()),
        (Layouts.Both, new ConfigurationOmissions()),
        (Layouts.SingleServer, new SettingsArchived()),
        (Layouts.Both, new ConfigurationProtection()),
        (Layouts.SingleServer, new ArchiveLocation()),
        (Layouts.SingleServer, new KeyLocation()),
        (Layouts.Both, new RepositoryCopies()),
        (Layouts.Both, new RunbookCurrent()),
        (Layouts.Both, new ServiceCertificates()),
        (Layouts.Both, new ServicePrograms()),
        (Layouts.Both, new ServiceConfiguration()),
        (Layouts.Both, new ServiceUnits()),
        (Layouts.Both, new NodeDiskSpace()),
        (Layouts.Both, new NodeClockSkew()),
        .. from job in Enum.GetValues<DrScheduledJob>()
           select (job == DrScheduledJob.EtcdSnapshot ? Layouts.Cluster : Layouts.Both, new ScheduledJobRuns(job)),
        (Layouts.Both, new CronJobsRetired()),
        (Layouts.Both, new FailuresReported()),
    ];

    private static readonly IReadinessCheck[] s_all = [.. s_checks.Select(one => one.Check).DistinctBy(one => one.Id)];

    /// <summary>The ids of the checks of all layouts.</summary>
    public static IReadOnlyList<string> Ids { get; } = [.. s_all.Select(check => check.Id)];

    /// <summary>All checks with what they verify and try, for the manual.</summary>
    public static IEnumerable<(string Id, string Title, string Tries)> Titles =>
        s_all.Select(check => (check.Id, check.Title, check.Tries));

    /// <summary>
    /// The ids that patterns select. Each pattern must match, and one id must remain: else a gate would pass without
    /// the checks that were meant.
    /// </summary>
    /// <param name="topology">The topology, whose layout has the checks.</param>
    /// <param name="included">The patterns of the checks to run.</param>
    /// <param name="excluded">The patterns of the checks to leave out.</param>
    /// <param name="matcher">Makes the test for an id from a pattern.</param>
    /// <exception cref="DrException"><c>ReadinessCheckUnknown</c>, <c>ReadinessChecksExcluded</c>.</exception>
    public static IReadOnlyList<string> Matching(
        DrTopology topology,
        IEnumerable<string> included,
        IEnumerable<string> excluded,
        Func<string, Func<string, bool>> matcher)
    {
        var own = IdsOf(topology);
        var ids = included.SelectMany(Of).Except(excluded.SelectMany(Of)).ToList();
        return ids.Count > 0 ? ids : throw ReadinessChecksExcluded();

        List<string> Of(string pattern) => own.Where(matcher(pattern)).ToList() is [_, ..] found
            ? found
            : throw ReadinessCheckUnknown(pattern, own);
    }

    /// <summary>The checks of a deployment. Those of another layout have no result, not even Skipped.</summary>
    internal static IReadOnlyList<IReadinessCheck> Of(DrTopology topology) => [.. s_checks.For(topology.Layout())];

    /// <summary>The ids of the checks of a deployment.</summary>
    public static IReadOnlyList<string> IdsOf(DrTopology topology) => [.. Of(topology).Select(check => check.Id)];

    /// <summary>The checks of a deployment that have these ids.</summary>
    internal static IEnumerable<IReadinessCheck> With(DrTopology topology, IReadOnlyCollection<string> ids) =>
        Of(topology).Where(check => ids.Contains(check.Id));

    /// <error>No readiness check has this id.</error>
    private static DrException ReadinessCheckUnknown(string id, IReadOnlyList<string> ids) => DrException.Of(
        DrErrorKind.InvalidInput,
        null,
        $"Looking for the readiness check {id}",
        Ids.Contains(id) ? "the check does not apply to this layout" : "there is no check with this id",
        NodeReadiness.Titles.Any(check => check.Id.Equals(id, StringComparison.OrdinalIgnoreCase))
            ? "It belongs to Test-DrNode."
            : $"{Similar(id, ids)}. The Tab key completes an id.");

    private static string Similar(string id, IReadOnlyList<string> ids)
    {
        var groups = ids.ToLookup(one => one.Split('.')[0], StringComparer.OrdinalIgnoreCase);
        return groups[id.Split('.')[0]].ToList() is [_, ..] similar
            ? $"Similar ids are: {string.Join(", ", similar)}"
            : $"The ids are: {string.Join(", ", groups.Select(group => $"{group.Key}.*"))}";
    }

    /// <error>-Exclude leaves no readiness check to run.</error>
    private static DrException ReadinessChecksExcluded() => DrException.Of(
        DrErrorKind.InvalidInput,
        null,
        "Choosing the readiness checks",
        "-Exclude leaves no check to run",
        "Exclude fewer checks, or name more with -Id.");
}
