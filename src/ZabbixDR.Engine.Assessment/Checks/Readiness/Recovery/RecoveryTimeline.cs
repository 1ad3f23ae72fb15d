using ZabbixDR.Engine.Observation.History;
using ZabbixDR.Engine.PgBackRest.Wal;
using ZabbixDR.Engine.Recovery.Targets;

namespace ZabbixDR.Engine.Checks.Readiness.Recovery;

/// <summary>
/// Only the server in service writes into the stanza. A second primary makes a newer timeline, and so does a copy of
/// the database. Then no server can recover along the latest timeline. A replaced server adds stale backups and WAL.
/// </summary>
internal sealed class RecoveryTimeline : Check<ArchivedTimelines?>
{
    private const string Remedy = "Make sure that nothing archives this timeline any more: stop the wrong server, "
        + "or turn archiving off in the copy (archive_mode=off). "
        + "Then run Remove-PgForeignTimeline.";

    private const string Upgraded =
        "the stanza belongs to a different database than the primary's, for example after a major upgrade";
    private const string Upgrade = "After an upgrade, run Initialize-PgBackRestStanza -Upgrade and take a full backup.";

    public override string Id => "recovery.timeline";

    public override string Title => "No other server or copy of the database writes into the stanza";

    public override string Tries =>
        "Lists the sets, history files and segments in each repository, and compares them with the primary's history "
        + "and position. Compares the content of waiting segments on each server with the archive.";

    public override string? NotApplicable(DrTopology topology) => Sections.MissingPgBackRest(topology);

    public override StateParts Parts => StateParts.ServerDetails | StateParts.Backups;

    public override IEnumerable<DrCheck> Evaluate(
        DeploymentState state, ArchivedTimelines? facts, CheckThresholds limits)
    {
        if (facts is not (var windows, var primary, var standbys))
        {
            return [Unexamined.Primary(state, null)];
        }

        var (repositories, unread) = (windows.Read.Repositories, windows.Failures.Select(one => Verdict.Unknown(one)));
        if (repositories.Count == 0 && windows.Failures.Count > 0)
        {
            return unread;
        }

        if (repositories.Any(content => content.IsOfAnotherDatabase(primary.SystemIdentifier)))
        {
            var (cause, remedy) = HistoryAdvice.OfNewInstance(state, windows.Backups) ?? (Upgraded, Upgrade);
            return [Verdict.Fail(null, "the database's own archive", "another database's", cause, remedy)];
        }

        if (ReplacedServer.In(state) is { } replaced)
        {
            var expected = $"timeline {primary.Timeline} in service";
            return [Verdict.Fail(replaced.Node, expected, $"{replaced.Record}", replaced.Cause, replaced.Choices)];
        }

        var stanza = state.Topology.PgBackRest!.Stanza;
        var newer = NewerTimeline.Above(repositories, stanza, primary.SystemIdentifier, primary.Timeline);
        var effect = LayoutAdvice.Of(state.Topology).ForeignTimeline;
        var result = Evaluate(primary.Timeline, newer, windows.WhyUnknown, effect);
        if (result.Status != CheckStatus.Pass)
        {
            return unread.Prepend(result);
        }

        var conflicts = standbys.Select(one => one.Value?.Conflict).Prepend(windows.Read.Conflict)
            .OfType<ArchiveConflict>().Select(conflict => Evaluate(state, conflict, windows.Read.OtherHistory));
        var unasked = standbys.Where(one => one.Failure is not null)
            .Select(one => Verdict.Unknown(one.Failure!) with { Node = one.Node });
        var writers = facts.Writers.Select(writer => Verdict.Fail(
            null,
            "only the primary writes",
            writer.What,
            $"another server writes into the stanza: {writer.Cause}",
            $"{SecondWriter.Stop} Then run {writer.Backup}."));
        return conflicts.Concat(writers).Concat(unread).Concat(unasked).DefaultIfEmpty(result);
    }

    private static DrCheck Evaluate(DeploymentState state, ArchiveConflict conflict, ArchiveConflict? ofPrimary)
    {
        const string Expected = "an archive that continues the server's own WAL";
        if (conflict == ofPrimary)
        {
            var (cause, choices) = (HistoryAdvice.Cause(conflict), HistoryAdvice.Choices(state, conflict));
            return Verdict.Fail(null, Expected, conflict.Segment, cause, choices);
        }

        var finding = $"{conflict.Segment} waits to be archived, but the archive has it with other content. As the "
            + "primary, this server cannot archive any later WAL";
        var skip = ShellQuoting.Quote(HistoryAdvice.Skip(state, conflict));
        var remedy = $"Let PostgreSQL skip it: on {conflict.Node}, run sudo {skip}. Then take a full backup.";
        return Verdict.Fail(conflict.Node, Expected, conflict.Segment, finding, remedy);
    }

    protected override async Task<ArchivedTimelines?> ReadAsync(
        CheckContext context, DeploymentState state, CancellationToken cancellation)
    {
        if (state.Primary is not { Facts.Value: not null } primary)
        {
            return null;
        }

        var (deployment, status) = (context.Deployment, primary.Facts.Value.Status);
        var windows = await context.WindowsAsync(cancellation).ConfigureAwait(false);
        var archives = windows.Read.Repositories.Select(one => one.ArchiveOf(status.SystemIdentifier))
            .OfType<WalArchive>();

        // A former primary keeps its waiting segments, and tries them again after its next promotion.
        var standbys = context.AnsweringServers(state).Where(node => node.Name != primary.Name
            && state.Topology.Postgres!.MonitorUser is null
            && state.Server(node.Name).Facts.Value!.Archiver.WaitingCount > 0);
        var compared = await context.ReadEachAsync(standbys, CompareAsync, cancellation).ConfigureAwait(false);
        var writers = SecondWriter.FindAsync(deployment, state, windows.Read.Repositories, cancellation);
        return new(windows, status, compared) { Writers = await writers.ConfigureAwait(false) };

        async Task<RecentWal> CompareAsync(INode node, CancellationToken stop)
        {
            var waiting = await deployment.Postgres.GetWaitingWalAsync(node, stop).ConfigureAwait(false);
            var names = waiting.Select(file => file.Name);
            var conflict = ArchiveConflict.FindAsync(deployment, node, archives, names, end: null, stop);
            return new(await conflict.ConfigureAwait(false), []);
        }
    }

    internal static DrCheck Evaluate(int timeline, IReadOnlyList<NewerTimeline> newer, string? why, string effect)
    {
        const string Found = "a second primary or a copy of the database has archived this timeline";
        var number = timeline.ToString(CultureInfo.InvariantCulture);
        var expected = $"none above {number}";
        return (newer.Count, why) switch
        {
            ( > 0, _) => Verdict.Fail(null, expected, string.Join(", ", newer), $"{Found}. {effect}", Remedy),
            (_, { } reason) => Verdict.Fail(null, expected, $"another timeline {number}", reason, Remedy),
            _ => Verdict.Pass(null, expected, "none") with
            {
                Finding = $"the database is on timeline {number}, and the archive has no newer one",
            },
        };
    }
}

/// <summary>The archive, the primary, and how the standbys' waiting WAL compares with the archive.</summary>
internal sealed record ArchivedTimelines(
    RecoveryWindows Windows, PostgresStatus Primary, IReadOnlyList<NodeAnswer<RecentWal>> Standbys)
{
    public IReadOnlyList<SecondWriter> Writers { get; init; } = [];
}
