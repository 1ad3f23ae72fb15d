using System.Globalization;
using ZabbixDR.Engine.Nodes;
using ZabbixDR.Engine.Nodes.Probes;
using ZabbixDR.Engine.Observation;
using ZabbixDR.Engine.PgBackRest.Wal;
using ZabbixDR.Engine.Postgres;
using ZabbixDR.Engine.Recovery.Targets;
using ZabbixDR.Engine.Topology;

namespace ZabbixDR.Engine.Checks.Readiness;

/// <summary>
/// The archive has no newer timeline than the cluster. A second primary makes one, and so does a copy of the database
/// that archives into the same stanza. Then no server can start again.
/// </summary>
internal sealed class RecoveryTimeline : Check<ArchivedTimelines?>
{
    private const string Finding = "a second primary or a copy of the database has archived this timeline. "
        + "A server that starts looks for the newest timeline, and fails with 'requested timeline is not a child of "
        + "this server's history'. The next restart of the primary would take the service down";
    private const string Remedy = "Make sure that nothing archives this timeline any more: stop the wrong server, "
        + "or turn archiving off in the copy (archive_mode=off). "
        + "Then run Remove-PgForeignTimeline, before anything restarts.";

    private const string Reused = "is in the archive, but the primary did not write it: another server used "
        + "this timeline. The primary was promoted without its archive, and chose the same timeline number. Archiving "
        + "will fail at this segment";

    private const string Upgraded =
        "the stanza belongs to a different database than the cluster, for example after a major upgrade";
    private const string Upgrade = "After an upgrade, run Initialize-PgBackRestStanza -Upgrade and take a full backup.";

    public override string Id => "recovery.timeline";

    public override string Title => "No second primary or copy of the database has archived a newer timeline";

    public override string Tries =>
        "Lists the history files and segments in each repository, and compares them with the primary's timeline and "
        + "position.";

    public override string? NotApplicable(DrTopology topology) => Sections.MissingPgBackRest(topology);

    public override StateParts Parts => StateParts.ServerDetails;

    public override IEnumerable<DrCheck> Evaluate(
        DeploymentState state, ArchivedTimelines? facts, CheckThresholds limits)
    {
        if (facts is not (var windows, var primary, var colliding))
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
            return [Verdict.Fail(null, "the cluster's own archive", "another database's", Upgraded, Upgrade)];
        }

        var stanza = state.Topology.PgBackRest!.Stanza;
        var newer = NewerTimeline.Above(repositories, stanza, primary.SystemIdentifier, primary.Timeline);
        var result = Evaluate(primary.Timeline, newer, windows.WhyUnknown);
        if (result.Status != CheckStatus.Pass)
        {
            return unread.Prepend(result);
        }

        var ahead = repositories.Select(one => Ahead(one.ArchiveOf(primary.SystemIdentifier), primary));
        var leave = $"{LayoutAdvice.Of(state.Topology).BeginTimeline} Then take a full backup.";
        return (ahead.OfType<string>().FirstOrDefault() ?? colliding) is { } segment
            ? unread.Prepend(Verdict.Fail(null, result.Expected!, segment, $"{segment} {Reused}", leave))
            : unread.DefaultIfEmpty(result);
    }

    protected override async Task<ArchivedTimelines?> ReadAsync(
        CheckContext context, DeploymentState state, CancellationToken cancellation)
    {
        if (state.Primary is not { Facts.Value: not null } primary)
        {
            return null;
        }

        var node = context.Deployment.Nodes.Get(primary.Name);
        var windows = await context.WindowsAsync(cancellation).ConfigureAwait(false);

        // After the listing, so that no segment of the primary's own can be ahead of it.
        var now = await context.Deployment.Postgres.GetStatusAsync(node, cancellation).ConfigureAwait(false);
        var colliding = await CollidingAsync(state, windows, node, now, cancellation).ConfigureAwait(false);
        return new ArchivedTimelines(windows, now, colliding);
    }

    // archive-push overwrites a history file, so only the segments show that a number was used before.
    private static string? Ahead(WalArchive? archive, PostgresStatus primary) => archive?.Segments.Keys
        .Where(one => one.Timeline == primary.Timeline && one.Number > primary.Lsn?.Position / archive.SegmentSize)
        .Order().Select(one => one.Name(archive.SegmentSize)).FirstOrDefault();

    // A primary that has passed those segments fails to archive its own. The name of a file has its content's SHA-1.
    private static async Task<string?> CollidingAsync(
        DeploymentState state,
        RecoveryWindows windows,
        INode node,
        PostgresStatus primary,
        CancellationToken cancellation)
    {
        if (state.Primary?.Facts.Value?.Archiver is not { IsFailing: true, LastFailedWal: { } segment })
        {
            return null;
        }

        var archived = windows.Read.Repositories
            .SelectMany(one => one.ArchiveOf(primary.SystemIdentifier)?.Segments.Values ?? [])
            .Where(file => file.Path.Contains($"/{segment}-", StringComparison.Ordinal)).ToList();
        if (archived.Count == 0)
        {
            return null;
        }

        var platform = await NodePlatform.ReadAsync(node, cancellation).ConfigureAwait(false);
        var path = $"{new NodePaths(state.Topology, platform).PostgresDataDirectory}/pg_wal/{segment}";
        var hash = new ObservingCommand("sha1sum", "--", path) { User = state.Topology.Postgres!.User };
        var own = (await node.RunAsync(hash, cancellation).ConfigureAwait(false)).Output.Split(' ')[0];
        return archived.TrueForAll(file => file.Path.Contains(own, StringComparison.Ordinal)) ? null : segment;
    }

    internal static DrCheck Evaluate(int timeline, IReadOnlyList<NewerTimeline> newer, string? why)
    {
        var number = timeline.ToString(CultureInfo.InvariantCulture);
        var expected = $"none above {number}";
        return (newer.Count, why) switch
        {
            ( > 0, _) => Verdict.Fail(null, expected, string.Join(", ", newer), Finding, Remedy),
            (_, { } reason) => Verdict.Fail(null, expected, $"another timeline {number}", reason, Remedy),
            _ => Verdict.Pass(null, expected, "none") with
            {
                Finding = $"the cluster is on timeline {number}, and the archive has no newer one",
            },
        };
    }
}

/// <summary>The archive, the primary's position after its listing, and a segment that another server wrote.</summary>
internal sealed record ArchivedTimelines(RecoveryWindows Windows, PostgresStatus Primary, string? CollidingSegment);
