namespace ZabbixDR.Engine.Recovery.Targets;

/// <summary>
/// Finds the last commit on a timeline that the cluster has left. Nothing comes after it any more. So a recovery to the
/// end of such a timeline can stop at that commit, and the user can look at the data before the service stops.
/// </summary>
/// <param name="windows">The recovery windows.</param>
/// <param name="commits">Reads the commits and aborts in a segment.</param>
internal sealed class FindLastCommit(RecoveryWindows windows, ReadCommits commits)
{
    /// <summary>Runs the search.</summary>
    /// <param name="path">The path along the timeline.</param>
    /// <returns>
    /// The commit's position, or the end of the backup set if nothing was committed after it; null if the cluster may
    /// still be on the timeline.
    /// </returns>
    public async Task<PgLsn?> RunAsync(RecoveryPath path)
    {
        var repository = path.Set.Repository;
        var span = windows.LastSpanOf(path);
        if (span is null || span.Window.Branch is PgTimelineBranch.Current or PgTimelineBranch.Unknown)
        {
            return null;
        }

        var (size, start) = (span.Archive.SegmentSize, PgLsn.Parse(path.Set.LsnStop!));
        for (var number = span.Span.Last.Number; number >= start.Position / size; number--)
        {
            var ends = await commits(repository, span.Segment(number)).ConfigureAwait(false);
            if (ends.LastOrDefault(commit => commit.Lsn > start) is { } last)
            {
                return last.Lsn;
            }
        }

        return start;
    }
}
