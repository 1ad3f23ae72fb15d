using ZabbixDR.Engine.Nodes;
using ZabbixDR.Engine.Schedules.OldJobs;

namespace ZabbixDR.Engine.Checks.Readiness;

/// <summary>cron does not do what a scheduled job does. Two backups compete for pgBackRest's lock.</summary>
internal sealed class CronJobsRetired : ICheck
{
    private const string Expected = "no job runs twice";

    public string Id => "schedule.cron";

    public string Title => "No older cron job doubles a scheduled job";

    public string? NotApplicable(DrTopology topology) => null;

    public async Task<IReadOnlyList<DrCheck>> RunAsync(CheckContext context, CancellationToken cancellation)
    {
        var (deployment, nodes) = (context.Deployment, context.Deployment.Nodes.All);
        var isComplete = true;
        var results = await CheckContext.OnEachAsync(nodes.Union([deployment.Nodes.Here]), AskAsync, cancellation)
            .ConfigureAwait(false);
        var none = isComplete ? "no backup job in cron" : "no backup job in the files that the login user may read";
        return results.Count > 0 ? results : [Verdict.Pass(null, Expected, none)];

        async Task<IReadOnlyList<DrCheck>> AskAsync(INode node, CancellationToken stop)
        {
            // On a management host, a check does not try sudo.
            var cron = await HostCron.ReadAsync(deployment, node, nodes.Contains(node), stop).ConfigureAwait(false);
            if (!cron.IsComplete && nodes.Contains(node))
            {
                isComplete = false;
            }

            var (schedule, _) = await context.SchedulesAsync(stop).ConfigureAwait(false);
            return cron.Jobs.Count == 0 ? [] : [Judge(deployment.Topology, cron.Jobs, schedule)];
        }
    }

    /// <summary>The result for the jobs of one host.</summary>
    internal static DrCheck Judge(
        DrTopology topology, IReadOnlyList<OldCronJob> jobs, IReadOnlyList<DrSchedule> schedule)
    {
        var installed = schedule.Where(one => one.State is DrScheduleState.Installed or DrScheduleState.Changed);
        var doubled = jobs.Where(job => installed.Any(one => job.Jobs.Contains(one.Job))).ToList();
        if (doubled.Count == 0)
        {
            return Verdict.Pass(jobs[0].Node, Expected, $"only cron runs {string.Join(", ", jobs)}");
        }

        var remedies = doubled.Select(job => job.WhyNeeded(topology, schedule) is { } reason
            ? $"Check {job.Path} yourself: {reason}."
            : "Run Install-DrSchedule -RetireCronJob. It keeps a copy of each file.");
        return Verdict.Warn(
            jobs[0].Node,
            Expected,
            $"{doubled.Count} in cron too",
            $"cron does what the schedule does: {string.Join(", ", doubled)}",
            string.Join(' ', remedies.Distinct()));
    }
}
