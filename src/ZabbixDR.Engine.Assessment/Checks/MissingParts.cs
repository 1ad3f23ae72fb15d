namespace ZabbixDR.Engine.Checks;

/// <summary>
/// A topology may lack a part that a recovery needs. If all checks of that part were skipped, a deployment without any
/// backup would be Ready. So the part's first check fails, and so does that of the recovery. The others are skipped.
/// </summary>
internal static class MissingParts
{
    private static readonly Part[] s_ofSingleServer = [.. OfAnyLayout(LayoutAdvice.SingleServer)];

    private static readonly Part[] s_ofCluster =
    [
        new(
            ["cluster.primary"],
            topology => !Has(topology, NodeRole.Postgres),
            "node with the role postgres",
            "Zabbix's database is neither checked nor backed up",
            "Add the PostgreSQL nodes to the topology file, and connect again. Zabbix on MySQL, MariaDB or Oracle "
            + "is not supported."),
        .. OfAnyLayout(LayoutAdvice.Cluster),
        new(
            ["etcd.endpoints", "recovery.point-in-time", "recovery.failover"],
            topology => !Has(topology, NodeRole.Etcd),
            "node with the role etcd",
            "Patroni's DCS is not checked, and no recovery that needs it can start",
            "Add etcd's members and the etcd section to the topology file, and connect again. Patroni with a DCS other "
                + "than etcd is not supported."),
        new(
            ["etcd.snapshot-age", "recovery.etcd-snapshot"],
            topology => topology.Etcd is { SnapshotDirectory: null },
            "etcd.snapshots.directory",
            "no snapshot of etcd is kept",
            "Set it, connect again, and run Save-EtcdSnapshot and Install-DrSchedule."),
        new(
            ["recovery.failover"],
            topology => topology.NodesWith(NodeRole.Postgres).DistinctBy(node => node.Site).Count() == 1,
            "PostgreSQL server at a second site",
            "the loss of one site takes the service down",
            "Add a standby at another site, or correct the sites of the nodes.",
            CheckStatus.Warn),
    ];

    /// <summary>The result of a check whose subject is missing; null if the check itself decides.</summary>
    public static DrCheck? FindingOf(string id, DrTopology topology)
    {
        var parts = topology.Layout().Choose(s_ofCluster, s_ofSingleServer);

        // A file with only helper nodes describes no service that could be lost.
        if (!Has(topology, NodeRole.Postgres, NodeRole.Etcd, NodeRole.ZabbixServer)
            || Array.Find(parts, one => one.Checks.Contains(id) && one.IsMissing(topology)) is not { } part)
        {
            return null;
        }

        var finding = $"{part.Effect}: the topology file has no {part.Name}";
        var remedy = $"{part.Remedy} If this is intended, accept the finding in readiness.accepted.";
        return Verdict.Fail(null, part.Name, "none", finding, remedy) with { Id = id, Status = part.Status };
    }

    private static IEnumerable<Part> OfAnyLayout(LayoutAdvice advice) =>
    [
        new(
            ["backup.exists", "recovery.point-in-time", "stanza"],
            topology => topology.PgBackRest is null,
            "pgbackrest section",
            "there is no backup from which ZabbixDR could recover the database",
            "Add a pgbackrest section with a stanza and a repository, and connect again. If pgBackRest is not set "
                + "up yet, run Install-PgBackRestConfiguration, Initialize-PgBackRestStanza -SkipCheck, "
                + $"{advice.ArchivingWithRestart} and Invoke-PgBackRestBackup Full."),
        new(
            ["configuration.age", "recovery.rebuild"],
            topology => topology.Configuration is null,
            "configuration section",
            "no archive is kept from which a lost host could be rebuilt",
            "Set configuration.directory, connect again, and run Backup-DrConfiguration and Install-DrSchedule."),
        new(
            ["zabbix.servers"],
            topology => !Has(topology, NodeRole.ZabbixServer),
            "node with the role zabbix-server",
            "Zabbix is not checked, and no recovery stops or starts it",
            "Add the Zabbix servers to the topology file, and connect again."),
    ];

    private static bool Has(DrTopology topology, params NodeRole[] roles) =>
        roles.SelectMany(topology.NodesWith).Any();

    private sealed record Part(
        string[] Checks,
        Func<DrTopology, bool> IsMissing,
        string Name,
        string Effect,
        string Remedy,
        CheckStatus Status = CheckStatus.Fail);
}
