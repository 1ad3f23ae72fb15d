using ZabbixDR.Engine.Backups.Archiving;

namespace ZabbixDR.Engine.Checks;

/// <summary>
/// The parts of findings and scenarios that depend on the layout. Patroni changes a setting, restarts a server and
/// rebuilds one in other ways than the administrator of a single server does.
/// </summary>
internal sealed record LayoutAdvice
{
    private static readonly CmdletCall s_enableArchiving = new CmdletCall("Enable-PgWalArchiving").With("Restart");

    public static LayoutAdvice Cluster { get; } = new()
    {
        AllServers = "every server",
        LossOfAllServers = "the loss of all servers",
        ArchivingWithRestart = s_enableArchiving.With("Switchover"),
        EnableArchiving = "Run Enable-PgWalArchiving -Restart. It restarts the replicas first.",
        SetParameter = (name, value) => $"Run Set-PatroniConfiguration -Parameter @{{ {name} = '{value}' }}",
        Settings = "Patroni's configuration",
        ShowSettings = new CmdletCall("Get-PatroniConfiguration"),
        IsAlterSystemAnOverride = true,
        BinDirectory = "postgresql.bin_dir in Patroni's configuration",
        Logs = "the logs of PostgreSQL and Patroni",
        Programs = ["patronictl", "python3"],
        Restart = "run Invoke-PatroniSwitchover",
        StopAll = "stop Patroni on every server, the standbys first,",
        NoFailover = "A failover does not help: each standby has the same fault. ",
        ForeignTimeline = "A server that starts looks for the newest timeline, and fails with 'requested timeline is "
            + "not a child of this server's history'. The next restart of the primary would take the service down",
        EnableChecksums =
            "Stop the standby, run pg_checksums --enable there, switch over, and do the same on the other server.",
        RepairPages = "If a standby can read these tables, run Invoke-PatroniSwitchover, "
            + "Invoke-PgBackRestBackup -Type Full, and Reset-PatroniMember for the damaged server. Otherwise run "
            + "Restore-PgPointInTime -Latest, which starts from a usable set.",
        Rebuilds = "Restore-DrSite and Restore-DrCluster accept",
        DatabaseHostRepair = "Restore-DrSite",
        KeyCopy = "outside both sites",
        FrontendKey = "sites.SITE.frontend",
        FollowPrimary = "a load balancer must check Patroni's /primary",
        PermanentSlot = "remove it from slots in Patroni's configuration (patronictl edit-config), or "
            + "if it is not there, ",
    };

    public static LayoutAdvice SingleServer { get; } = new()
    {
        AllServers = "the database host",
        LossOfAllServers = "a recovery from the archive alone",
        ArchivingWithRestart = s_enableArchiving,
        EnableArchiving = "Run Enable-PgWalArchiving -Restart. It restarts PostgreSQL.",
        SetParameter = (name, value) => $"In psql, run ALTER SYSTEM SET {name} = '{value}' and SELECT pg_reload_conf()",
        Settings = "postgresql.conf",
        ShowSettings = new CmdletCall("Compare-DrConfiguration"),
        IsAlterSystemAnOverride = false,
        BinDirectory = "postgres.binDirectory in the topology file",
        Logs = "the log of PostgreSQL",
        Programs = ["python3"],
        Restart = "restart PostgreSQL",
        StopAll = "stop PostgreSQL,",
        NoFailover = "",
        ForeignTimeline = "PostgreSQL keeps running, and can be restarted. But a recovery that follows the newest "
            + "timeline would fail, or bring back the data of that copy",
        EnableChecksums = "Stop PostgreSQL, run pg_checksums --enable on its data directory, and start it again. "
            + "Then take a full backup. The service is down while every page is rewritten.",
        RepairPages = "Run Restore-PgPointInTime -Latest, which starts from a usable set.",
        Rebuilds = "Restore-DrCluster accepts",
        DatabaseHostRepair = "Restore-DrConfiguration",
        KeyCopy = "away from the database host",
        FrontendKey = "zabbix.frontend",
        FollowPrimary = "not to a standby",
    };

    /// <summary>What must be lost before only the backups are left.</summary>
    public required string AllServers { get; init; }

    public required string LossOfAllServers { get; init; }

    /// <summary>The command that turns archive_mode on.</summary>
    public required CmdletCall ArchivingWithRestart { get; init; }

    public required string EnableArchiving { get; init; }

    /// <summary>The beginning of a sentence that gives a parameter a value, without a restart.</summary>
    public required Func<string, string, string> SetParameter { get; init; }

    /// <summary>Sets archive_timeout alone. Enable-PgWalArchiving refuses while another tool archives.</summary>
    public string SetTimeout => $"{SetParameter("archive_timeout", "60s")}.";

    /// <summary>Where PostgreSQL's parameters are set.</summary>
    public required string Settings { get; init; }

    public required CmdletCall ShowSettings { get; init; }

    /// <summary>Whether ALTER SYSTEM hides a setting that Enable-PgWalArchiving makes.</summary>
    public required bool IsAlterSystemAnOverride { get; init; }

    /// <summary>The setting that names the directory of PostgreSQL's programs.</summary>
    public required string BinDirectory { get; init; }

    public required string Logs { get; init; }

    /// <summary>What a database host needs besides pgBackRest.</summary>
    public required IReadOnlyList<string> Programs { get; init; }

    public required string Restart { get; init; }

    public required string StopAll { get; init; }

    /// <summary>For a fault that replication copies: a sentence with a space after it, or nothing.</summary>
    public required string NoFailover { get; init; }

    /// <summary>What another server's newer timeline in the archive does. Patroni starts each as a standby.</summary>
    public required string ForeignTimeline { get; init; }

    public required string EnableChecksums { get; init; }

    public required string RepairPages { get; init; }

    /// <summary>The cmdlets that read configuration archives, with their verb.</summary>
    public required string Rebuilds { get; init; }

    /// <summary>The cmdlet that brings back the services of a database host while there is a primary.</summary>
    public required string DatabaseHostRepair { get; init; }

    /// <summary>Where to keep a copy of a key.</summary>
    public required string KeyCopy { get; init; }

    /// <summary>The key in the topology file that names a frontend.</summary>
    public required string FrontendKey { get; init; }

    /// <summary>The rest of the sentence "Make DBHost lead to the primary".</summary>
    public required string FollowPrimary { get; init; }

    /// <summary>What must be done before a slot is dropped, if something would create it again.</summary>
    private string PermanentSlot { get; init; } = "";

    /// <summary>How to get rid of a slot that nobody needs.</summary>
    public string DropSlot(ReplicationSlot slot) =>
        $"If nobody needs slot {slot.Name}, {PermanentSlot}run SELECT pg_drop_replication_slot('{slot.Name}'). "
        + "The next checkpoint frees its WAL. max_slot_wal_keep_size limits every slot. Never delete files in pg_wal.";

    /// <summary>What to add to advice that names Enable-PgWalArchiving; empty unless another tool archives.</summary>
    public static string IfOtherArchiver(DeploymentState state) =>
        OtherArchiver.Caveat(state.Topology, state.Servers.Select(one => one.Facts.Value?.Archiver.ArchiveCommand));

    public static LayoutAdvice Of(DrTopology topology) => topology.Layout().Choose(Cluster, SingleServer);

    /// <summary>The cmdlet that brings back the services of some nodes while there is a primary.</summary>
    public static string RepairOf(DrTopology topology, IEnumerable<string> nodes) =>
        topology.NodesWith(NodeRole.Postgres).Any(server => nodes.Contains(server.Name))
            ? Of(topology).DatabaseHostRepair
            : "Restore-DrSite";
}
