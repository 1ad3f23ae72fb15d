using ZabbixDR.Engine.Backups;
using ZabbixDR.Engine.Backups.Archiving;
using ZabbixDR.Engine.Patroni.Config;
using ZabbixDR.Engine.PgBackRest;
using ZabbixDR.Engine.PgBackRest.Output;
using ZabbixDR.Engine.Runs.Waits;

namespace ZabbixDR.Engine.Checks.Diagnosis;

/// <summary>
/// WAL archiving on the primary: whether it is on, which file sets it, whether the command is right, and why the last
/// attempt failed.
/// </summary>
/// <checks commands="Debug-DrDeployment">
/// <check id="archiving">WAL archiving was not checked: the status is Skipped or Error.</check>
/// <check id="archiving.ok">WAL is archived, with no failure since the last success.</check>
/// <check id="archiving.behind">WAL accumulates faster than it is archived.</check>
/// <check id="archiving.command-differs">archive_command is not pgBackRest's archive-push to the stanza.</check>
/// <check id="archiving.failing">The last attempt to archive WAL failed.</check>
/// <check id="archiving.library-set">archive_library is set, so PostgreSQL ignores archive_command.</check>
/// <check id="archiving.may-drop">archive-push-queue-max is set, which can cause a WAL gap.</check>
/// <check id="archiving.mode-off">archive_mode is off.</check>
/// <check id="archiving.no-timeout">archive_timeout is 0, so WAL can wait for hours.</check>
/// <check id="archiving.overridden">ALTER SYSTEM overrides an archiving setting of Patroni.</check>
/// <check id="archiving.restart-pending">A change of archive_mode needs a restart of PostgreSQL.</check>
/// </checks>
internal sealed class ArchivingDiagnosis : ICheck
{
    // A few segments may always wait, and more during a backup.
    private const int ManyWaiting = 10;

    private static readonly string[] s_settings =
        ["archive_mode", "archive_command", "archive_library", "archive_timeout"];

    public string Id => "archiving";

    public string Title => "The primary archives its WAL";

    public string? NotApplicable(DrTopology topology) => topology.Postgres is null
        ? "the topology file has no postgres or no patroni"
        : null;

    public async Task<IReadOnlyList<DrCheck>> RunAsync(CheckContext context, CancellationToken cancellation)
    {
        var state = await context.StateAsync(StateParts.ServerRoles, cancellation).ConfigureAwait(false);
        var primary = context.Deployment.Nodes.Get(state.RequireProvenPrimary().Name);
        var probe = new DiagnosisProbe(this, primary);
        try
        {
            return [probe.Complete(await CheckAsync(probe, context, cancellation).ConfigureAwait(false))];
        }
        catch (DrException failure)
        {
            return [probe.Complete(Verdict.Unknown(failure))];
        }
    }

    private static async Task<DrCheck> CheckAsync(
        DiagnosisProbe probe, CheckContext context, CancellationToken cancellation)
    {
        var postgres = context.Deployment.Postgres;
        var archiver = await postgres.GetArchiverAsync(probe.Node, cancellation).ConfigureAwait(false);
        var origins = await postgres.GetSettingOriginsAsync(probe.Node, s_settings, cancellation).ConfigureAwait(false);
        probe.Saw(
            "pg_stat_archiver",
            $"{archiver.ArchivedCount} archived, last {archiver.LastArchivedWal ?? "none"} at "
            + $"{archiver.LastArchivedTime:u}; {archiver.FailedCount} failed, last {archiver.LastFailedWal ?? "none"} "
            + $"at {archiver.LastFailedTime:u}; {archiver.WaitingCount} waiting");
        foreach (var origin in origins.Where(origin => origin.File is not null))
        {
            probe.Saw(origin.Name, $"set in {origin.File}");
        }

        var fault = ArchiverFault.Of(archiver);
        return CheckMode(LayoutAdvice.Of(context.Deployment.Topology), fault, origins)
            ?? CheckCommand(context, archiver, origins)
            ?? await CheckFailureAsync(probe, context, fault, cancellation).ConfigureAwait(false)
            ?? await CheckFlowAsync(probe, context, archiver, cancellation).ConfigureAwait(false)
            ?? Verdict.Fine(
                "ok", $"{archiver.LastArchivedWal} was archived at {archiver.LastArchivedTime:u}, no failure since");
    }

    private static DrCheck? CheckMode(LayoutAdvice advice, ArchiverFault? fault, IReadOnlyList<PgSettingOrigin> origins)
    {
        if (fault is not { IsOff: true })
        {
            return null;
        }

        if (Override(advice, origins, "archive_mode") is { } found)
        {
            return found;
        }

        // Patroni's flag comes a loop later, and is also set for any other setting. So PostgreSQL's own one counts.
        return origins.Any(origin => origin is { Name: "archive_mode", PendingRestart: true })
            ? Verdict.Fault(
                "restart-pending",
                "archive_mode is off, and the new value is pending a restart of PostgreSQL",
                "Run Enable-PgWalArchiving -Restart. A reload is not enough for archive_mode.")
            : Verdict.Fault("mode-off", fault.Finding, advice.EnableArchiving);
    }

    private static DrCheck? CheckCommand(
        CheckContext context, PgArchiver archiver, IReadOnlyList<PgSettingOrigin> origins)
    {
        var advice = LayoutAdvice.Of(context.Deployment.Topology);
        if (archiver.ArchiveLibrary is { } library)
        {
            return Verdict.Fault(
                "library-set",
                $"archive_library is {library}: PostgreSQL ignores archive_command, so pgBackRest never runs",
                $"Remove archive_library from {advice.Settings}, or run ALTER SYSTEM RESET archive_library.");
        }

        if (context.Deployment.Topology.PgBackRest is not { } settings
            || new ArchivingTarget(settings.Stanza, null) { Postgres = context.Deployment.Topology.Postgres }
                .IsPush(archiver.ArchiveCommand))
        {
            return null;
        }

        var command = ShownValue.Of("archive_command", archiver.ArchiveCommand ?? "empty");
        return Override(advice, origins, "archive_command") ?? Verdict.Fault(
            "command-differs",
            $"archive_command is {command}: it is not pgBackRest's archive-push to the stanza {settings.Stanza}",
            advice.EnableArchiving + OtherArchiver.Caveat(context.Deployment.Topology, archiver.ArchiveCommand));
    }

    // ALTER SYSTEM writes to a file that PostgreSQL reads last. It overrides Patroni's settings.
    private static DrCheck? Override(LayoutAdvice advice, IReadOnlyList<PgSettingOrigin> origins, string name)
    {
        var origin = origins.FirstOrDefault(origin => origin.Name == name);
        var isOverride = advice.IsAlterSystemAnOverride && UnixPath.Name(origin?.File ?? "") == AutoConf.FileName;
        return !isOverride ? null : Verdict.Fault(
            "overridden",
            $"ALTER SYSTEM has set {name} to '{ShownValue.Of(name, origin!.Value)}', which overrides Patroni's setting",
            $"Run ALTER SYSTEM RESET {name} in psql on the node, then Enable-PgWalArchiving.");
    }

    private static async Task<DrCheck?> CheckFailureAsync(
        DiagnosisProbe probe, CheckContext context, ArchiverFault? fault, CancellationToken cancellation)
    {
        if (fault is not { IsOff: false, Finding: var finding })
        {
            return null;
        }

        const string Id = "failing";
        var cause = context.CauseOn(probe.Node.Name, "storage", "s3", "stanza");
        var said = await LastErrorAsync(probe, context, cancellation).ConfigureAwait(false);
        if (said is { Code: { } code })
        {
            var push = new ObservingCommand("pgbackrest", "archive-push")
            {
                User = context.Deployment.Topology.Postgres?.User,
            };
            var failure = PgBackRestErrors.From(probe.Node.Name, push, code, said.Text);
            var text = $"{finding}: [{code:000}] {said.Text.TrimEnd('.')}";
            return Verdict.Fault(Id, text, failure.Remedy) with { CausedBy = cause };
        }

        var remedy = cause is null
            ? "See the output of archive-push in PostgreSQL's log on the node, or pgBackRest's log in "
                + "/var/log/pgbackrest."
            : "Correct the cause first. PostgreSQL retries by itself, once a minute.";
        return Verdict.Fault(Id, finding, remedy) with { CausedBy = cause };
    }

    // PostgreSQL writes the output of the command to its log file, or else to the journal of Patroni.
    private static async Task<ConsoleLine?> LastErrorAsync(
        DiagnosisProbe probe, CheckContext context, CancellationToken cancellation)
    {
        var (lines, failure) = await DrException.TryAsync(ReadAsync).ConfigureAwait(false);

        // pgBackRest quotes a line that it cannot parse, which may have a passphrase.
        var last = ConsoleLine.LastError(lines ?? []) is { } logged
            ? logged with { Text = ServiceError.Of(logged.Text, isPermanent: false).Line }
            : null;
        var found = last is null ? "no pgBackRest error" : $"[{last.Code:000}] {last.Text}";
        probe.Saw(LayoutAdvice.Of(context.Deployment.Topology).Logs, failure?.Message ?? found);
        return last;

        async Task<IEnumerable<string>> ReadAsync()
        {
            var log = await ServiceLog
                .FindAsync(context.Deployment.Topology, probe.Node, NodeRole.Postgres, cancellation)
                .ConfigureAwait(false);
            return await log.ReadLinesAsync(probe.Node, TimeSpan.FromDays(1), cancellation).ConfigureAwait(false);
        }
    }

    private static async Task<DrCheck?> CheckFlowAsync(
        DiagnosisProbe probe, CheckContext context, PgArchiver archiver, CancellationToken cancellation)
    {
        if (archiver.WaitingCount >= ManyWaiting)
        {
            return Verdict.Doubt(
                "behind",
                $"{archiver.WaitingCount} segments ({ByteSize.ToText(archiver.WaitingBytes)}) are waiting to "
                + $"be archived, the oldest for {archiver.OldestWaiting?.TotalMinutes:0} min",
                "The repository is slower than the database. Check its load, and the options process-max and "
                + "archive-async.");
        }

        if (archiver.ArchiveTimeout is null)
        {
            return Verdict.Doubt(
                "no-timeout",
                "archive_timeout is 0: a segment is archived only when it is full, so a quiet database can lose "
                    + "hours of changes",
                LayoutAdvice.Of(context.Deployment.Topology).SetTimeout);
        }

        var limit = await ReadArchiver.PushQueueMaxAsync(context.Deployment.Topology, probe.Node, cancellation)
            .ConfigureAwait(false);
        return limit is null ? null : Verdict.Doubt(
            "may-drop",
            $"archive-push-queue-max is {ByteSize.ToText(limit.Value)}: if more WAL is queued, pgBackRest drops it, "
            + "and the archive has a gap",
            "Remove it from pgbackrest.conf, unless a full disk is worse for you than a gap.");
    }
}
