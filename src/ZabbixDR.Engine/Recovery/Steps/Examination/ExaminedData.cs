using ZabbixDR.Engine.Recovery.Acceptance;
using ZabbixDR.Engine.Recovery.Steps.Postgres;
using ZabbixDR.Engine.Zabbix;

namespace ZabbixDR.Engine.Recovery.Steps.Examination;

/// <summary>The recovered data, compared with the data in use and with the installed Zabbix servers.</summary>
/// <param name="Then">The recovered data.</param>
/// <param name="Now">The data in use; null if there was no primary.</param>
/// <param name="Database">The name of Zabbix's database.</param>
internal sealed record ExaminedData(DataSurvey Then, DataSurvey? Now, string Database)
{
    private const string EnabledSubscriptions = "SELECT json_agg(subname) FROM pg_subscription WHERE subenabled";

    public IReadOnlyList<RetentionJob> Jobs { get; init; } = [];
    public IReadOnlyList<string> Subscriptions { get; init; } = [];
    public IReadOnlyList<string> Unread { get; init; } = [];
    /// <summary>What the housekeeper would delete of the data that comes back.</summary>
    public IReadOnlyList<OverdueData> Overdue { get; init; } = [];

    public SchemaMismatch? Mismatch { get; init; }

    /// <summary>The changes of Zabbix's users that the recovered data does not have.</summary>
    public IReadOnlyList<string> Undone { get; init; } = [];

    /// <summary>Examines the recovered server. What cannot be read becomes a finding.</summary>
    public static async Task<ExaminedData> ReadAsync(
        QueriedServer copy,
        Task<DataSurvey?> inUse,
        DrTopology topology,
        IEnumerable<INode> zabbixServers,
        CancellationToken cancellation)
    {
        var surveying = DataSurvey.ReadAsync(copy, cancellation);
        var finding = RetentionJob.FindAsync(copy, cancellation);
        var subscriptions = copy.ReadAsync<string[]>(Psql.MaintenanceDatabase, EnabledSubscriptions, cancellation);
        var versions = SchemaMismatch.ReadInstalledAsync(topology, zabbixServers, cancellation);
        await Task.WhenAll(inUse, surveying, finding, subscriptions, versions).ConfigureAwait(false);
        var (now, then) = (await inUse.ConfigureAwait(false), await surveying.ConfigureAwait(false));
        var (jobs, unread) = await finding.ConfigureAwait(false);
        var (installed, untold) = await versions.ConfigureAwait(false);
        return new ExaminedData(then, now, copy.Settings.Database)
        {
            Jobs = jobs,
            Subscriptions = await subscriptions.ConfigureAwait(false) ?? [],
            Unread = [.. unread, .. untold],
            Mismatch = SchemaMismatch.Find(then.Zabbix.Version, now?.Zabbix.Version, installed),
        };
    }

    /// <summary>The findings about what was locked during the examination. The recovery must have ended.</summary>
    public static async Task<IReadOnlyList<PgRecoveryFinding>> DescribeLockedAsync(
        QueriedServer copy, DataSurvey? inUse, CutoverNotes notes, CancellationToken cancellation)
    {
        var then = await DataSurvey.ReadLockedAsync(copy, notes.Locked, cancellation).ConfigureAwait(false);

        // A position of traps that is not read again would count as zero, and so as an earlier one.
        var traps = notes.Locked.Contains(nameof(ZabbixSurvey.TrapPosition)) ? inUse?.Zabbix.TrapPosition : null;
        var now = inUse is null ? null : DataSurvey.Of(inUse.Zabbix with { TrapPosition = traps }, inUse.Unread);
        return new ExaminedData(then, now, copy.Settings.Database).Describe(notes);
    }

    /// <summary>The data as it was at the target, before the preparation has changed it.</summary>
    public static RunFile<ExaminedData> FileOf(string run) => new(run, "at-target");

    /// <summary>Why the module does not write to these tables; null if it knows them, or finds no version.</summary>
    public string? FindUnknownSchema() => Then.Zabbix.Version is { } number
        ? ZabbixVersion.WhyUnknown(ZabbixVersion.Of(number))
        : null;

    /// <summary>Adds <see cref="Overdue"/>, if the choices depend on it.</summary>
    public async Task<ExaminedData> WithOverdueAsync(
        QueriedServer copy, QueriedServer? inUse, CutoverNotes chosen, CancellationToken cancellation)
    {
        if (!chosen.GoesBack || chosen.SuspendRetention || Then.Zabbix.Periods is null)
        {
            return this;
        }

        var (overdue, unread) = await RetentionRisk.ReadAsync(copy, inUse, cancellation).ConfigureAwait(false);
        return this with { Overdue = overdue, Unread = [.. Unread, .. unread] };
    }

    /// <summary>Decides what must not act or work once the data serves.</summary>
    public Holdbacks Decide(CutoverNotes chosen)
    {
        if (FindUnknownSchema() is { } why)
        {
            var text = $"alerts, logins and retention stay as they were at the target: {why}";
            return new Holdbacks().With(
                chosen.GoesBack ? [Findings.Of("unprepared", text)] : [], "Check them in Zabbix yourself.");
        }

        var monitoring = ZabbixFindings.OnlyIn(Now?.Zabbix.Templates, Then.Zabbix.Templates)
            .Where(template => template.Name == "ZabbixDR")
            .Select(_ => Findings.Of("monitoring.lost", "the monitoring of ZabbixDR was installed after the target"));
        var held = new Holdbacks().With(monitoring, "Run Install-DrMonitoring again.")
            .HoldActions(Then.Zabbix, Now?.Zabbix, chosen);
        return RevokedLogins.Hold(held, Then.Zabbix, Now?.Zabbix, chosen).HoldRetention(this, chosen);
    }

    /// <summary>The choices, with what is to come back.</summary>
    public CutoverNotes Note(CutoverNotes chosen) => chosen with
    {
        Tables = Now is null ? [] : TableDifference.OnlyIn(Then, Now, Database),
        Hosts = ZabbixFindings.OnlyIn(Then.Zabbix.Hosts, Now?.Zabbix.Hosts),
        Templates = ZabbixFindings.OnlyIn(Then.Zabbix.Templates, Now?.Zabbix.Templates),
        WhyNoHistory = FindWhyNoHistory(),
        HasNoLaterValues = Now is not null && Now.Tables.GetValueOrDefault(Database, []) is { } tables
            && !Array.Exists(tables, table => table.Name.EndsWith(".items", StringComparison.Ordinal)),
        Locked = Then.Zabbix.Locked,
        TrapPosition = SkipsTraps(chosen) ? Now?.Zabbix.TrapPosition : null,
    };

    /// <summary>All findings: first what changes, then what will act or block.</summary>
    public IReadOnlyList<PgRecoveryFinding> Describe(CutoverNotes chosen) =>
    [
        .. Undone.Select(change => Findings.Of("changes.undone", $"is undone: {change}")),
        .. Differences(),
        .. KnownRisks(chosen),
    ];

    /// <summary>How the recovered data differs from the data in use.</summary>
    public IReadOnlyList<PgRecoveryFinding> Differences() => Now is null
        ? []
        : [.. TableDifference.Describe(Then, Now, Database), .. ZabbixFindings.Compare(Then.Zabbix, Now.Zabbix)];

    /// <summary>
    /// What will act or block once the data serves, for the confirmation prompt. Only that names the locked parts: a
    /// later step examines them, and reports what it finds.
    /// </summary>
    public IReadOnlyList<PgRecoveryFinding> Risks(CutoverNotes chosen) =>
    [
        .. KnownRisks(chosen),
        .. Findings.Listing(
            "unread",
            "not examined until you have confirmed, because an excluded transaction locks them:",
            Then.Zabbix.Locked),
    ];

    private IEnumerable<PgRecoveryFinding> KnownRisks(CutoverNotes chosen) =>
    [
        .. Mismatch is null ? [] : new[] { Mismatch.ToFinding() },
        .. Findings.Listing(
            "tables.unlogged",
            "unlogged tables, which come back empty:",
            TableDifference.All(Then, Database).Where(table => table.IsUnlogged).Select(table => table.Name)),
        .. Findings.Listing("databases", "other databases that go back too:", chosen.Databases),
        .. Acting(chosen),
        .. Findings.Listing(
            "discovery.expired",
            "low-level discovery deletes these at its next run, unless it finds them again:",
            (Then.Zabbix.Expired ?? []).Select(lost => lost.Name)),
        .. Findings.Listing(
            "partitions.missing",
            "tables without a partition for the current time, where Zabbix cannot store data until you add one:",
            Then.Zabbix.WithoutPartition ?? []),
        .. Findings.Listing(
            "subscriptions", "subscriptions that continue without the changes since the target:", Subscriptions),
        .. Findings.Listing(
            "unread",
            "not examined:",
            [.. Then.Unread, .. Unread, .. (Now?.Unread ?? []).Select(what => $"in use, {what}")]),
    ];

    // A trap that is read again alerts again, and its value would stand beside the one that is carried over.
    private static bool SkipsTraps(CutoverNotes chosen) =>
        chosen.HoldAlerts || chosen.KeepHistory || chosen is { GoesBack: true, ResendAlerts: false };

    // PostgreSQL empties unlogged tables when it opens data as a standby, and they are in no backup.
    private string? FindWhyNoHistory() => FindUnknownSchema()
        ?? (TableDifference.All(Now ?? Then, Database).Any(table => table.IsUnlogged)
            ? "reading the old data would empty its unlogged tables"
            : null);

    private IEnumerable<PgRecoveryFinding> Acting(CutoverNotes chosen)
    {
        if ((chosen.HoldAlerts || chosen.ResendAlerts) && ZabbixFindings.Pending(Then.Zabbix) is { } pending)
        {
            yield return Findings.Of(
                "alerts",
                chosen.HoldAlerts
                    ? $"will be held back: {pending}"
                    : $"will be sent, perhaps a second time: {pending}");
        }

        if (ZabbixFindings.HasLaterTraps(Then.Zabbix, Now?.Zabbix))
        {
            yield return Findings.Of(
                "traps",
                SkipsTraps(chosen)
                    ? "will not be read again: the SNMP traps since the target"
                    : "will be read again, and may alert: the SNMP traps since the target");
        }
    }
}
