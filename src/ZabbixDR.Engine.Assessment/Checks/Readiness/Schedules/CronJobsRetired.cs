using ZabbixDR.Engine.Nodes.Units;
using ZabbixDR.Engine.Schedules.OldJobs;

namespace ZabbixDR.Engine.Checks.Readiness.Schedules;

/// <summary>
/// cron does not do what a scheduled job does: two backups compete for pgBackRest's lock. And it runs where it is
/// enabled: an unfinished rebuild leaves it stopped.
/// </summary>
internal sealed class CronJobsRetired : Check<CronAndSchedule>
{
    private const string Expected = "no job runs twice";

    private static readonly string[] s_units = ["cron.service", "crond.service"];

    public override string Id => "schedule.cron";

    public override string Title => "Cron runs, and none of its jobs duplicates a scheduled job";

    public override string Tries =>
        "Reads the cron files of each node and of the management host, and compares their jobs with the schedule. "
        + "Asks systemd on each node whether cron is enabled but stopped.";

    public override StateParts Parts => StateParts.None;

    public override IEnumerable<DrCheck> Evaluate(
        DeploymentState state, CronAndSchedule facts, CheckThresholds limits)
    {
        return facts.Hosts.SelectMany(OfHost).Concat(facts.Units.SelectMany(one => OfUnits(one.Node, one.Value ?? [])))
            .DefaultIfEmpty(Verdict.Pass(null, Expected, "no backup job in cron"));

        IEnumerable<DrCheck> OfHost(NodeAnswer<HostCron> host)
        {
            if (host.Value is not { } cron)
            {
                yield return host.Unknown(Expected);
                yield break;
            }

            if (cron.Jobs.Count > 0)
            {
                yield return OfJobs(cron.Jobs, facts);
            }

            // On a management host, a check does not try sudo: only the files that its user may read count. It may also
            // be one of the nodes, and then have been read whole over SSH.
            if (state.Topology.Nodes.Any(node => node.Name == host.Node)
                && !facts.Hosts.Any(one => one.Node == host.Node && one.Value is { IsComplete: true }))
            {
                const string Remedy = "Run the check with the Operate profile.";
                yield return Verdict.Unknown(host.Node, "the login user is not allowed to read all cron files", Remedy);
            }
        }
    }

    /// <summary>A warning if cron is stopped on a node. The units are Debian's and RHEL's, in this order.</summary>
    internal static IEnumerable<DrCheck> OfUnits(string node, UnitProperties[] units) =>
        from unit in s_units.Zip(units)
        where unit.Second["UnitFileState"] == "enabled" && unit.Second["ActiveState"] is "inactive" or "failed"
        select Verdict.Warn(
            node,
            "cron runs",
            "stopped",
            $"{unit.First} is enabled but stopped, so no cron job runs",
            $"If a rebuild is unfinished, finish it. Otherwise, run on {node}: systemctl start {unit.First}");

    protected override async Task<CronAndSchedule> ReadAsync(
        CheckContext context, DeploymentState state, CancellationToken cancellation)
    {
        var (deployment, nodes) = (context.Deployment, context.Deployment.Nodes.All);
        var schedules = context.SchedulesAsync(cancellation);
        var hosts = await context.ReadEachAsync(
            nodes.Union([deployment.Nodes.Here]),
            (node, stop) => HostCron.ReadAsync(deployment, node, nodes.Contains(node), stop),
            cancellation).ConfigureAwait(false);
        var units = await context.ReadEachAsync(
            nodes,
            (node, stop) => UnitProperties.ReadAsync(node, s_units, "ActiveState,UnitFileState", stop),
            cancellation).ConfigureAwait(false);
        var (schedule, _) = await schedules.ConfigureAwait(false);
        var whyNeeded = hosts.SelectMany(host => host.Value?.Jobs ?? [])
            .ToLookup(job => job, job => job.WhyNeeded(state.Topology, schedule));
        return new CronAndSchedule(hosts, schedule, whyNeeded, units);
    }

    /// <summary>The result for the jobs of one host.</summary>
    private static DrCheck OfJobs(IReadOnlyList<OldCronJob> jobs, CronAndSchedule facts)
    {
        var installed = facts.Schedule.Where(one =>
            one.State is not (DrScheduleState.Missing or DrScheduleState.Stopped or DrScheduleState.Broken));
        var doubled = jobs.Where(job => installed.Any(one => job.Jobs.Contains(one.Job))).ToList();
        if (doubled.Count == 0)
        {
            return Verdict.Pass(jobs[0].Node, Expected, $"only cron runs {string.Join(", ", jobs)}");
        }

        var remedies = doubled.Select(job => facts.WhyNeeded[job].FirstOrDefault() is { } reason
            ? $"Check {job.Path} yourself: {reason}.{job.CollisionWith(installed)}"
            : "Run Install-DrSchedule -RetireCronJob. It keeps a copy of each file.");
        return Verdict.Warn(
            jobs[0].Node,
            Expected,
            $"{doubled.Count} in cron too",
            $"cron duplicates scheduled jobs: {string.Join(", ", doubled)}",
            string.Join(' ', remedies.Distinct()));
    }
}

internal sealed record CronAndSchedule(
    IReadOnlyList<NodeAnswer<HostCron>> Hosts,
    IReadOnlyList<DrSchedule> Schedule,
    ILookup<OldCronJob, string?> WhyNeeded,
    IReadOnlyList<NodeAnswer<UnitProperties[]>> Units);
