using static ZabbixDR.Engine.Topology.Recording;

namespace ZabbixDR.Engine.Topology;

/// <summary>
/// The registration of a readiness check. It is in this layer, below the checks, because the topology file names them.
/// </summary>
/// <param name="Id">The id of the check's class.</param>
/// <param name="FixOrder">
/// Findings with a lower number are to be fixed first: causes before their effects. The hundreds are: 1, the service
/// and what blocks every repair; 2, what loses data; 3, what Zabbix is for; 4, what the next restart needs; 5, what is
/// being used up; 6, what the next failure needs; 7, the plans of the recoveries; 8, what keeps it so; 9, settings.
/// </param>
internal sealed record RegisteredCheck(string Id, Layouts Layouts, int FixOrder, Recording Recording = None)
{
    /// <summary>All readiness checks, in the order of their results.</summary>
    public static IReadOnlyList<RegisteredCheck> All { get; } =
    [
        new("recovery.point-in-time", Layouts.Both, 700, Privileged),
        new("recovery.data-directory", Layouts.Both, 705, Privileged),
        new("recovery.window", Layouts.Both, 217),
        new("recovery.timeline", Layouts.Both, 108),
        new("recovery.etcd-snapshot", Layouts.Cluster, 703, OfHost),
        new("recovery.etcd-quorum", Layouts.Cluster, 702, Privileged),
        new("recovery.failover", Layouts.Cluster, 701, Privileged),
        new("recovery.rebuild", Layouts.Both, 704, OfHost),
        new("recovery.drill", Layouts.Both, 807),
        new("recovery.kept-drill", Layouts.Both, 219),
        new("recovery.older-programs", Layouts.Both, 706, Optional),
        new("recovery.leftovers", Layouts.Both, 504, Optional),
        new("recovery.retention", Layouts.Both, 505, Optional),
        new("recovery.undo", Layouts.SingleServer, 900),
        new("lock.free", Layouts.Both, 102),
        new("backup.exists", Layouts.Both, 213),
        new("backup.login", Layouts.SingleServer, 220, Privileged),
        new("backup.connections", Layouts.Both, 207, Privileged),
        new("backup.label", Layouts.Both, 212),
        new("backup.due", Layouts.Both, 214),
        new("backup.age", Layouts.Both, 216),
        new("backup.full-age", Layouts.Both, 215),
        new("backup.page-errors", Layouts.Both, 203),
        new("backup.keep-guard", Layouts.Both, 205),
        new("backup.expiry", Layouts.Both, 503),
        new("backup.kept", Layouts.Both, 206, Optional),
        new("backup.checksums", Layouts.Both, 905),
        new("cluster.checksum-failures", Layouts.Both, 202),
        new("stanza.status", Layouts.Both, 208),
        new("repository.shared", Layouts.Cluster, 201),
        new("stanza.wal", Layouts.Both, 210),
        new("archiver.status", Layouts.Both, 209),
        new("archiver.room", Layouts.Both, 211),
        new("cluster.slots", Layouts.Both, 500),
        new("repository.site", Layouts.Cluster, 902),
        new("repository.location", Layouts.SingleServer, 221),
        new("repository.archive-async", Layouts.Both, 904),
        new("repository.protection", Layouts.Both, 903, Privileged),
        new("repository.encryption", Layouts.Both, 901),
        new("cluster.layout", Layouts.Cluster, 100, Privileged),
        new("cluster.primary", Layouts.Cluster, 106),
        new("cluster.sync-standby", Layouts.Cluster, 602, OfEtcd),
        new("cluster.standby", Layouts.Cluster, 601, OfEtcd),
        new("cluster.restore-command", Layouts.Cluster, 913),
        new("cluster.rewind", Layouts.Cluster, 914, Privileged),
        new("cluster.logins", Layouts.Cluster, 403, Privileged),
        new("patroni.login", Layouts.Cluster, 605, Privileged),
        new("patroni.connections", Layouts.Cluster, 404, Privileged),
        new("patroni.paused", Layouts.Cluster, 600),
        new("patroni.failsafe", Layouts.Cluster, 907),
        new("patroni.restart", Layouts.Cluster, 906),
        new("patroni.replica-method", Layouts.Cluster, 908, Privileged),
        new("cluster.wal-sender-timeout", Layouts.Cluster, 915),
        new("cluster.apply-delay", Layouts.Cluster, 909),
        new("server.manager", Layouts.SingleServer, 101, Privileged),
        new("server.running", Layouts.SingleServer, 107),
        new("server.standbys", Layouts.SingleServer, 616, Privileged),
        new("cluster.log-language", Layouts.Both, 911),
        new("cluster.wraparound", Layouts.Both, 502),
        new("cluster.collation", Layouts.Both, 204),
        new("zabbix.servers", Layouts.Both, 603),
        new("zabbix.frontend", Layouts.Both, 301),
        new("zabbix.alerts", Layouts.Both, 300, Optional),
        new("zabbix.items", Layouts.Both, 302, Optional),
        new("zabbix.history", Layouts.Both, 912, Privileged),
        new("zabbix.database-path", Layouts.Both, 604, PartlyOwn),
        new("zabbix.load-balancer", Layouts.Cluster, 910, Privileged),
        new("etcd.endpoints", Layouts.Cluster, 104, OfEtcd),
        new("etcd.certificate", Layouts.Cluster, 917, Privileged),
        new("etcd.authority", Layouts.Cluster, 918, OfEtcd),
        new("etcd.upgrade", Layouts.Cluster, 920, OfEtcd),
        new("etcd.bootstrap", Layouts.Cluster, 921, Privileged),
        new("etcd.versions", Layouts.Cluster, 919, OfEtcd),
        new("etcd.majority", Layouts.Cluster, 105, OfEtcd),
        new("etcd.peers", Layouts.Cluster, 405, Privileged),
        new("etcd.quota", Layouts.Cluster, 501, OfEtcd),
        new("etcd.certificates", Layouts.Cluster, 607, PartlyOwn),
        new("etcd.snapshot-age", Layouts.Cluster, 608, OfHost),
        new("etcd.snapshot-copies", Layouts.Cluster, 916),
        new("topology.current", Layouts.Both, 200, OfHost),
        new("configuration.age", Layouts.Both, 610, OfHost),
        new("configuration.current", Layouts.Both, 611, OfHost),
        new("configuration.omissions", Layouts.Both, 810, OfHost),
        new("configuration.postgres", Layouts.SingleServer, 613, OfHost),
        new("configuration.protection", Layouts.Both, 609, OfHost),
        new("configuration.location", Layouts.SingleServer, 614, OfHost),
        new("configuration.key-location", Layouts.SingleServer, 615, OfHost),
        new("repository.copies", Layouts.Both, 612, OfHost),
        new("runbook.current", Layouts.Both, 808, OfHost),
        new("service.certificates", Layouts.Both, 402, Privileged),
        new("service.programs", Layouts.Both, 400, Privileged),
        new("service.configuration", Layouts.Both, 401, Privileged),
        new("service.enabled", Layouts.Both, 406),
        new("node.room", Layouts.Both, 103),
        new("node.clock", Layouts.Both, 606),
        new("schedule.full-backup", Layouts.Both, 800),
        new("schedule.diff-backup", Layouts.Both, 801),
        new("schedule.verify", Layouts.Both, 218),
        new("schedule.etcd-snapshot", Layouts.Cluster, 802, OfHost),
        new("schedule.configuration", Layouts.Both, 803, OfHost),
        new("schedule.restore-drill", Layouts.Both, 804, OfHost),
        new("schedule.readiness", Layouts.Both, 805, OfHost),
        new("schedule.cron", Layouts.Both, 806, Privileged),
        new("monitoring.receiver", Layouts.Both, 809, Optional),
    ];

    public static IReadOnlyList<string> Ids { get; } = [.. All.Select(check => check.Id)];

    /// <summary>Null for an id of another command.</summary>
    public static RegisteredCheck? Find(string id) => All.FirstOrDefault(check => check.Id == id);
}
