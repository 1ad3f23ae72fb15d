using ZabbixDR.Engine.Backups;

namespace ZabbixDR.Engine.Checks.Readiness.Archiver;

/// <summary>
/// The primary archives its WAL. A failure counts only if it is later than the last success: pg_stat_archiver never
/// forgets last_failed_wal.
/// </summary>
internal sealed class ArchiverState : StateCheck
{
    private const string SameAsPrimary = "the archiving settings of the primary";

    private const string Remedy =
        "Run Debug-DrDeployment Archiving. It finds the cause in the settings, the repository or PostgreSQL's log.";

    public override string Id => "archiver.status";

    public override string Title => "The primary archives its WAL";

    public override string Tries =>
        "Reads the outcome of the last archive_command on the primary, and the archiving settings in effect on each "
        + "standby.";

    public override StateParts Parts => StateParts.ServerDetails;

    public override IEnumerable<DrCheck> Evaluate(DeploymentState state, CheckThresholds limits)
    {
        if (state.Primary?.Facts.Value?.Archiver is not { } archiver)
        {
            return [Unexamined.Primary(state, null)];
        }

        var (standbys, advice) = (state.Servers.Except(state.Writers).ToList(), LayoutAdvice.Of(state.Topology));
        var caveat = LayoutAdvice.IfOtherArchiver(state);
        var faults = standbys.Select(
            one => one.Facts.Value is { } facts ? OfStandby(facts.Archiver, archiver, caveat) : null);
        return
        [
            WithPossibleLoss(Evaluate(archiver, limits.ArchiveAge, advice), archiver, limits.ArchiveAge, advice),
            .. faults.OfType<DrCheck>(),
            .. Unexamined.Servers(standbys, SameAsPrimary),
        ];
    }

    /// <summary>The result. All times are those of the server's clock.</summary>
    internal static DrCheck Evaluate(PgArchiver archiver, TimeSpan limit, LayoutAdvice advice)
    {
        var expected = $"last success {Ages.Limit(limit)} ago";
        switch (ArchiverFault.Of(archiver))
        {
            case { IsOff: true } off:
                return Verdict.Fail(archiver.Node, expected, "archive_mode off", off.Finding, advice.EnableArchiving);
            case { } failing:
                var age = Ages.Text(archiver.ObservedAt - archiver.LastFailedTime!.Value);
                var finding = $"{failing.Finding}; {archiver.FailedCount} attempts have failed";
                return Verdict.Fail(archiver.Node, expected, $"last attempt failed {age} ago", finding, Remedy);
        }

        var remedy = archiver.ArchiveTimeout is null
            ? $"{advice.SetTimeout} Without it, a segment is archived only when it is full."
            : Remedy;
        var result = archiver.LastArchivedTime is { } archived
            ? Verdict.OfAge(
                archiver.Node,
                $"the last archived segment, {archiver.LastArchivedWal},",
                archiver.ObservedAt - archived,
                limit,
                remedy,
                $"If no further segment is archived then, {advice.Restart}: after its clock was set back, "
                    + "PostgreSQL ignores archive_timeout until it restarts.") with
            { Expected = expected }
            : WithoutSuccess(archiver, expected, limit, remedy);
        const string NoTimeout = "archive_timeout is 0: after an idle period, the archive can be hours behind";
        return result.Status == CheckStatus.Pass && archiver.ArchiveTimeout is null
            ? Verdict.Warn(archiver.Node, expected, "no archive_timeout", NoTimeout, remedy)
            : result;
    }

    // A crash resets pg_stat_archiver. Until the next segment is due, that shows neither a success nor a failure.
    private static DrCheck WithoutSuccess(PgArchiver archiver, string expected, TimeSpan limit, string remedy)
    {
        if (archiver.ObservedAt - archiver.StatisticsSince is not { } age)
        {
            return Verdict.Fail(archiver.Node, expected, "never", "no WAL has been archived yet", remedy);
        }

        var finding = $"no WAL has been archived since PostgreSQL reset its statistics {Ages.Text(age)} ago";
        var wait = archiver.ArchiveTimeout is null ? remedy : "A crash resets them. Check again after archive_timeout.";
        return age > limit || archiver.OldestWaiting > limit
            ? Verdict.Fail(archiver.Node, expected, "never", finding, remedy)
            : Verdict.Warn(archiver.Node, expected, "none yet", finding, wait);
    }

    // A segment is archived when it is full, or after archive_timeout. Until then its commits are only on the servers.
    private static DrCheck WithPossibleLoss(DrCheck result, PgArchiver archiver, TimeSpan limit, LayoutAdvice advice)
    {
        if (archiver.ArchiveTimeout is not { } timeout || ArchiverFault.Of(archiver) is not null)
        {
            return result;
        }

        var time = Ages.Text(timeout);
        var loss = $"archive_timeout is {time}, so {advice.LossOfAllServers} can cost {time} of commits";
        result = result with { Finding = $"{result.Finding}; {loss}" };
        return timeout <= limit ? result : result with
        {
            Status = result.Status == CheckStatus.Pass ? CheckStatus.Warn : result.Status,
            Remediation = $"{advice.SetParameter("archive_timeout", "60s")}, "
                + "or raise readiness.maxArchiveAge if you accept this loss.",
        };
    }

    private static DrCheck? OfStandby(PgArchiver standby, PgArchiver primary, string caveat)
    {
        var align = $"Run Enable-PgWalArchiving -Restart, and look for ALTER SYSTEM settings on this server.{caveat}";
        if (primary.ArchiveMode == PgArchiveMode.Off)
        {
            return null;
        }

        if (standby.ArchiveMode == PgArchiveMode.Off)
        {
            const string Finding = "archive_mode is off on this standby: after a failover, no WAL is archived";
            return Verdict.Fail(standby.Node, SameAsPrimary, "archive_mode off", Finding, align);
        }

        const string Differs = "after a failover, this standby archives with a different command or library";
        return (standby.ArchiveCommand, standby.ArchiveLibrary) == (primary.ArchiveCommand, primary.ArchiveLibrary)
            ? null
            : Verdict.Warn(standby.Node, SameAsPrimary, "different settings", Differs, align);
    }
}
