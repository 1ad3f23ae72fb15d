namespace ZabbixDR.Engine.Topology;

/// <summary>The ids of the readiness checks, which the topology file may name.</summary>
internal static class ReadinessIds
{
    /// <summary>All ids, in the order in which to fix their findings: causes before their effects.</summary>
    public static IReadOnlyList<string> InFixOrder { get; } =
    [
        // The service, and what blocks every repair.
        "cluster.layout", "server.manager", "lock.free", "node.room", "etcd.endpoints", "etcd.majority",
        "cluster.primary", "server.running", "recovery.timeline",

        // What loses data.
        "topology.current",
        "repository.shared", "cluster.checksum-failures", "backup.page-errors", "cluster.collation",
        "backup.keep-guard", "backup.kept", "backup.connections",
        "stanza.status", "archiver.status", "stanza.wal", "archiver.room", "backup.label", "backup.exists",
        "backup.due", "backup.full-age", "backup.age", "recovery.window", "schedule.verify", "recovery.kept-drill",
        "backup.login", "repository.location",

        // What Zabbix is for.
        "zabbix.alerts", "zabbix.frontend", "zabbix.items",

        // What the next restart needs.
        "service.programs", "service.configuration", "service.certificates", "cluster.logins", "patroni.connections",
        "etcd.peers", "service.enabled",

        // What is being used up.
        "cluster.slots", "etcd.quota", "cluster.wraparound", "backup.expiry", "recovery.leftovers",
        "recovery.retention",

        // What the next failure needs.
        "patroni.paused", "cluster.standby", "cluster.sync-standby", "zabbix.servers", "zabbix.database-path",
        "patroni.login", "node.clock", "etcd.certificates", "etcd.snapshot-age", "configuration.protection",
        "configuration.age", "configuration.current",
        "repository.copies",
        "configuration.postgres", "configuration.location", "configuration.key-location", "server.standbys",

        // The plans of the recoveries, which depend on all of the above.
        "recovery.point-in-time", "recovery.failover", "recovery.etcd-quorum", "recovery.etcd-snapshot",
        "recovery.rebuild", "recovery.data-directory", "recovery.older-programs",

        // What keeps it so.
        "schedule.full-backup", "schedule.diff-backup", "schedule.etcd-snapshot", "schedule.configuration",
        "schedule.restore-drill", "schedule.readiness", "schedule.cron", "recovery.drill", "runbook.current",
        "monitoring.receiver", "configuration.omissions",

        // Settings.
        "recovery.undo",
        "repository.encryption", "repository.site", "repository.protection",
        "repository.archive-async", "backup.checksums",
        "patroni.restart", "patroni.failsafe", "patroni.replica-method",
        "cluster.apply-delay", "zabbix.load-balancer", "cluster.log-language", "zabbix.history",
        "cluster.restore-command", "cluster.rewind", "cluster.wal-sender-timeout", "etcd.snapshot-copies",
        "etcd.certificate", "etcd.authority", "etcd.versions", "etcd.upgrade", "etcd.bootstrap",
    ];
}
