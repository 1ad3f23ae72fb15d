using ZabbixDR.Engine.Recovery.Acceptance;
using ZabbixDR.Engine.Recovery.Steps.Postgres;
using ZabbixDR.Engine.Recovery.Targets;
using ZabbixDR.Engine.Runs.Journals;
using ZabbixDR.Engine.Runs.Leftovers;

namespace ZabbixDR.Engine.Recovery.Everything;

/// <summary>A rebuild with the parameters that it needs.</summary>
/// <param name="Request">The request with those parameters.</param>
/// <param name="Decision">What the user accepts with them; null for nothing.</param>
/// <param name="Loses">What is lost beyond the loss that its plan names; null for nothing.</param>
internal sealed record AdvisedRebuild(ClusterRestoreRequest Request, string? Decision = null, string? Loses = null)
{
    public static AdvisedRebuild Plain { get; } = new(new ClusterRestoreRequest(null, null));

    /// <summary>The rebuild that continues one which has ended with this run.</summary>
    public static AdvisedRebuild After(RunHistory run)
    {
        if (run.Plan.Request is not ClusterRestoreRequest request)
        {
            var files = run.Plan.Request as HostFilesRequest;
            AdvisedRebuild again = new(Plain.Request with
            {
                LeaveZabbixStopped = files?.LeaveZabbixStopped is true,
                UpgradeSchema = files?.UpgradeSchema is true,
            });
            return files is { IsOfPast: true }
                ? again with { Decision = "It had a target in the past. If you still want that, add it again." }
                : again;
        }

        // Data that the run has recovered is on a new timeline, which the archive does not have.
        var next = NewAttempt.In(new RunOptions(run, RunLeftovers.None).LastFailure);
        request = next?.Request as ClusterRestoreRequest ?? request;
        var timeline = request.Timeline ?? (request.Immediate ? null : RecoverToTarget.TimelineOf(run.Plan));
        return new(request with { Timeline = timeline }, Loses: next?.Loses);
    }

    /// <summary>Finds the parameter that lifts a refusal; null if none helps, or the request has it.</summary>
    public static AdvisedRebuild? FindWay(ClusterRestoreRequest request, DrException refusal) => refusal switch
    {
        { Cause: OtherPath path } when Along(path, request) is var other && other != request =>
            new(other, path.Decision, path.Loses),
        { Id: nameof(SchemaMismatch.ZabbixWouldUpgrade) } when !request.LeaveZabbixStopped => new(
            request with { LeaveZabbixStopped = true },
            $"Zabbix stays stopped, because {refusal.CameBack}. Install the old version, or use -UpgradeSchema."),
        _ => null,
    };

    private static ClusterRestoreRequest Along(OtherPath path, ClusterRestoreRequest request) => path switch
    {
        OtherPath.Timeline other => request with { Timeline = request.Timeline ?? other.Number },
        OtherPath.EndOfSet { Set: var set } => request with
        {
            Immediate = true,
            Time = null,
            Set = set.Label,
            Repository = set.Repository,
            Timeline = null,
            StopAtWalGap = false,
        },
        _ => request with { StopAtWalGap = true },
    };
}
