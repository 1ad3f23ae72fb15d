using ZabbixDR.Engine.Schedules;

namespace ZabbixDR.Engine.Checks.Readiness.Schedules;

/// <summary>A scheduled job is installed, runs in time and does not fail.</summary>
internal sealed class ScheduledJobRuns(DrScheduledJob job) : Check<JobStates>
{
    private const string Expected = "installed, last run succeeded";

    public override string Id => $"schedule.{JobPrograms.NameOf(job)}";

    public override string Title => $"The scheduled job {job} runs and succeeds";

    public override string Tries =>
        "Reads the job's timer and the result of its last run on each host that has the job.";

    public override string? NotApplicable(DrTopology topology) =>
        topology.Schedule.Any(time => time.Job == job && time.Time is null)
            ? "the topology file does not call for this job"
            : ScheduledHost.NotApplicable(topology, job);

    public override StateParts Parts => StateParts.None;

    public override IEnumerable<DrCheck> Evaluate(DeploymentState state, JobStates facts, CheckThresholds limits) =>
    [
        .. Evaluate(facts.Jobs, facts.Unread.Count > 0 ? facts.Unread[0] : null, state.At, facts.IsInUse),
        .. facts.Unread.Skip(1).Select(failure => Verdict.Unknown(failure, Expected)),
    ];

    protected override async Task<JobStates> ReadAsync(
        CheckContext context, DeploymentState state, CancellationToken cancellation)
    {
        var (jobs, failures) = await context.SchedulesAsync(cancellation).ConfigureAwait(false);
        var deployment = context.Deployment;
        var hosts = deployment.Nodes.All.Union([deployment.Nodes.Here])
            .Where(node => ScheduledHost.On(deployment, node).Any(host => host.Jobs.Any(time => time.Job == job)));
        return new JobStates(
            [.. jobs.Where(one => one.Job == job)],
            [.. failures.Where(failure => failure.Node is null || hosts.Any(host => host.Name == failure.Node))],
            jobs.Any(one => one.State != DrScheduleState.Missing));
    }

    /// <summary>The results: one for each fault, or a single Pass.</summary>
    /// <param name="jobs">The job on each host that has it.</param>
    /// <param name="unread">The failure of a host that could not be read; null if there is none.</param>
    /// <param name="now">The time of the check.</param>
    /// <param name="isInUse">Whether any host has any job. If none has, another scheduler may do the work.</param>
    internal static IReadOnlyList<DrCheck> Evaluate(
        IReadOnlyList<DrSchedule> jobs, DrException? unread, DateTimeOffset now, bool isInUse = true)
    {
        var faults = jobs.Select(one => WithHome(one, Fault(one, now, isInUse))).OfType<DrCheck>().ToList();
        var ended = jobs.Where(one => one.LastResult is not null).ToList();

        // On a replica there is nothing to do. But one host must have done it.
        var isUndone = ended.Count > 0 && ended.TrueForAll(one => one.LastResult == DrScheduleResult.Skipped);
        if (unread is not null)
        {
            faults.Add(Verdict.Unknown(unread, Expected));
        }
        else if (isUndone && faults.TrueForAll(fault => fault.Status == CheckStatus.Warn))
        {
            var reasons = string.Join("; ", ended.Select(one => $"{one.Node}: {one.Message}"));
            var finding = $"every host skipped the last run ({reasons})";
            var remedy = "If a backup was running, wait for its end: it was started by hand, by another job, or by a "
                + "cron job that schedule.cron names. Otherwise correct the cause on the primary. "
                + $"Then run Start-DrSchedule -Job {ended[0].Job}";
            faults.Add(Verdict.Fail(null, Expected, "skipped", finding, remedy));
        }

        if (faults.Count > 0)
        {
            return faults;
        }

        var runs = jobs.Where(one => one.LastRun is not null && one.LastResult != DrScheduleResult.Skipped);
        var last = runs.MaxBy(one => one.LastRun);
        if (last is { LastRun: { } ran } && ClockSkew.IsInFuture(ran, now))
        {
            var (start, _) = ScheduledHost.ByHand(last);
            var ahead = Verdict.InFuture(last.Node, "the last run", ran - now, $"Then run {start}.");
            return [ahead with { Status = CheckStatus.Warn }];
        }

        var actual = last is null
            ? $"first run {jobs.Min(one => one.NextRun):u}"
            : $"{last.LastResult}, {Ages.Text(now - last.LastRun!.Value)} ago";
        return [Verdict.Pass(last?.Node, Expected, actual)];
    }

    // A program of an earlier release is never in the state Installed, so such a job always has a finding.
    private static DrCheck? WithHome(DrSchedule job, DrCheck? fault) => !job.LacksHome ? fault : fault! with
    {
        Finding = "the job runs as root without a home directory, so PowerShell looks for modules in /tmp first, where "
            + $"any user can put one; {fault.Finding}",
        Remediation = "Run Install-DrSchedule, and then Test-DrReadiness again.",
    };

    private static DrCheck? Fault(DrSchedule job, DateTimeOffset now, bool isInUse)
    {
        if (job is { State: DrScheduleState.Broken, Schedule: not null })
        {
            const string Remedy = "Run Install-DrSchedule: the job then uses the PowerShell, the module and the "
                + "topology file of this session. If that warns of a missing file, put the file back.";
            return Verdict.Fail(job.Node, Expected, "broken", job.BrokenReason!, Remedy);
        }

        var hasFailed = job.Job != DrScheduledJob.Readiness
            && job is { LastResult: DrScheduleResult.Failed } or { Message: JobRun.Retrying };
        if (!hasFailed && job.State != DrScheduleState.Installed && job.LastResult != DrScheduleResult.Missed)
        {
            var state = $"{job.State}".ToLowerInvariant();
            var fault = Verdict.Fail(
                job.Node, Expected, state, $"the job is {state}: see Get-DrSchedule", "Run Install-DrSchedule.");

            // A changed job still runs, and one that the topology does not want need not.
            var isHarmless = !isInUse || job.Schedule is null
                || job.State is DrScheduleState.Changed or DrScheduleState.Outdated;
            return isHarmless ? fault with { Status = CheckStatus.Warn } : fault;
        }

        var isUntold = MayHaveToldNobody(job);
        if (!hasFailed && !isUntold && job.LastResult != DrScheduleResult.Missed)
        {
            return null;
        }

        var (start, log) = ScheduledHost.ByHand(job);
        var when = job.LastRun is { } run ? $", {Ages.Text(now - run)} ago" : "";
        var failed = Verdict.Fail(
            job.Node,
            Expected,
            $"{job.LastResult}{when}",
            $"the last run: {job.Message}",
            $"Correct the cause, then run {start}. Its full output is in {log} on the host.");
        return isUntold ? failed with { Status = CheckStatus.Warn } : failed;
    }

    // The readiness job also fails because of the other checks: that is no fault of its own. Nor is a retry, or the
    // job would find a fault in itself and never succeed again.
    private static bool MayHaveToldNobody(DrSchedule job) =>
        job is { Job: DrScheduledJob.Readiness, LastResult: DrScheduleResult.Failed }
        && !ReadinessJob.HasOnlyBadVerdict(job);
}

/// <summary>One job on each host, its hosts that could not be read, and whether any host has any job.</summary>
internal sealed record JobStates(IReadOnlyList<DrSchedule> Jobs, IReadOnlyList<DrException> Unread, bool IsInUse);
