using ZabbixDR.Engine.Backups;
using ZabbixDR.Engine.PgBackRest.Wal;
using ZabbixDR.Engine.Recovery.PointInTime.Steps;
using ZabbixDR.Engine.Recovery.Steps.Patroni;
using ZabbixDR.Engine.Recovery.Steps.Postgres;
using ZabbixDR.Engine.Recovery.Steps.SingleServer;
using ZabbixDR.Engine.Recovery.Steps.Zabbix;
using ZabbixDR.Engine.Recovery.Targets;
using ZabbixDR.Engine.Runs.Blocks;
using ZabbixDR.Engine.Runs.Figures;
using ZabbixDR.Engine.Runs.Journals;
using ZabbixDR.Engine.Runs.Plans;

namespace ZabbixDR.Engine.Recovery.PointInTime;

/// <summary>Measures what a point-in-time recovery has lost, and how long the service was down.</summary>
internal sealed class PointInTimeFigures(PointInTimeRequest request, RunHistory history)
{
    private const string FinalCommit = "finalCommit";
    private readonly RunTimes _times = new(history);

    /// <summary>The timeline that the cluster has left; null if the journal does not tell.</summary>
    public int? OldTimeline =>
        Number(VerifyPrimaryUnchanged.Timeline) ?? Number(ArchiveCurrentWal.Timeline) ?? CurrentTimeline;

    private DrPlan Plan => history.Plan;

    private int? FollowedTimeline => (Plan.First<VerifyTargetReachable>() as VerifyTargetReachable)?.Timeline;

    private int? CurrentTimeline => request.Timeline is null ? FollowedTimeline : null;

    private bool HadPrimary => Plan.First<ArchiveCurrentWal>() is not null;

    private bool ReplaysAll => request.Target.Kind == RecoveryTargetKind.Latest && FollowedTimeline == OldTimeline;

    /// <summary>Finds the old primary's last commit in the archive, where its shutdown has put it.</summary>
    public async Task<Dictionary<string, string>> ReadFactsAsync(
        DeploymentSession deployment, CancellationToken cancellation)
    {
        if (!HadPrimary || ReplaysAll)
        {
            return [];
        }

        var repository = (Plan.First<VerifyTargetReachable>() as VerifyTargetReachable)?.Request.Repository;
        var windows = await ReadRecoveryWindows.InScopeAsync(
            deployment, WalScope.Newest, (repository, null), ReadRepositories.DefaultTimeLimit, Task.FromResult,
            cancellation).ConfigureAwait(false);
        var left = windows.Spans.Select(span => span.Window).Where(window => window.Timeline == OldTimeline)
            .Where(window => window.Branch != PgTimelineBranch.EarlierDatabase).MaxBy(window => window.ToLsn);

        // If archiving has failed, the archive ends earlier than the old primary did.
        return left?.UpperEdgeLsn is not null && _times.Fact(VerifyPrimaryUnchanged.Position) is { } position
            && left.ToLsn >= PgLsn.Parse(position)
            ? new() { [FinalCommit] = $"{left.UpperEdge:O}" }
            : [];
    }

    public RunFigures Measure()
    {
        var reached = _times.Time(PointInTimeFacts.ReachedTime)
            ?? (Plan.First<RecoverToTarget>() as RecoverToTarget)?.EndOfSet;
        var recoveryTime = _times.WorkUntil(PointInTimeOutline.ServiceIsUp(Plan));
        if (!HadPrimary)
        {
            var down = ReplaysAll ? reached : null;
            var outage = RunFigures.Between(down, Writable);
            return new RunFigures { LastCommit = down, Outage = outage, RecoveryTime = recoveryTime };
        }

        // The primary is stopped last. Without its WAL, nothing was committed later than that.
        var stopped = _times.EndOf(Plan.Steps.OfType<FenceUnit>().LastOrDefault());
        var last = (ReplaysAll ? reached : _times.Time(FinalCommit)) ?? stopped;
        var stopping = _times.BeginOf(Plan.First<FenceUnit>());
        return new RunFigures
        {
            LastCommit = last,
            Lost = LostAfter(reached, last),

            // A database that nobody wrote to was not down before the run stopped it.
            Outage = RunFigures.Between(last < stopping ? stopping : last, Writable),
            ZabbixOutage = RunFigures.Between(stopping, _times.ServingAt(Plan.First<WaitForZabbix>())),
            RecoveryTime = recoveryTime,
        };
    }

    private int? Number(string fact) =>
        int.TryParse(_times.Fact(fact), CultureInfo.InvariantCulture, out var number) ? number : null;

    // If archiving has failed, the end of the archive is not the end of the old primary's WAL. And the time of its stop
    // is by another clock than its commits, so only the time of its last commit can show that nothing is lost.
    private TimeSpan? LostAfter(DateTimeOffset? reached, DateTimeOffset? last)
    {
        if (Plan.First<ArchiveCurrentWal>() is ArchiveCurrentWal { GivenUpFrom: not null })
        {
            return null;
        }

        if (ReplaysAll)
        {
            return HasReplayedToShutdown() ? TimeSpan.Zero : null;
        }

        return last > reached || _times.Time(FinalCommit) is not null ? RunFigures.Between(reached, last) : null;
    }

    // At a clean shutdown, PostgreSQL closes its segment for the archive, and writes the checkpoint as the first record
    // of the next one (ShutdownXLOG in xlog.c). A recovery that has reached the closed segment has every commit.
    private bool HasReplayedToShutdown()
    {
        const long Segment = 16 << 20, Header = 40;
        var last = history.Lines.Select(line => line.Facts?.GetValueOrDefault(StopLeftoverServer.CheckpointFact))
            .OfType<string>().Max(text => (long?)PgLsn.Parse(text).Position);
        return last % Segment == Header && _times.Fact(PointInTimeFacts.ReachedLsn) is { } replayed
            && PgLsn.Parse(replayed).Position >= last - Header - Segment;
    }

    // With synchronous_mode_strict, commits need a standby. The plan then waits for one before it waits for Zabbix.
    private DateTimeOffset? Writable =>
        Plan.Steps.FirstOrDefault(step => step is WaitForReplica or WaitForZabbix) is WaitForReplica standby
        && Plan.First<WaitForZabbix>() is not null
            ? _times.EndOf(standby)
            : _times.EndOf(Plan.First<WaitForServer>()) ?? _times.WritableAt(Plan.First<WaitForPrimary>());
}
