using ZabbixDR.Engine.Schedules;

namespace ZabbixDR.Engine.Status;

/// <summary>Reads the scheduled jobs that failed, while the deployment is read.</summary>
internal static class ReadFailedJobs
{
    /// <summary>The jobs, and why those of a host that answers are unknown. It does not wait for other hosts.</summary>
    public static async Task<(DrSchedule[] Failed, string[] Unread)> RunAsync(
        DeploymentSession deployment, Task<DeploymentState> reading, CancellationToken cancellation)
    {
        // With such a name, no job can be installed.
        var hosts = deployment.Nodes.All.Union([deployment.Nodes.Here])
            .Where(node => SafeName.IsUnitPart(deployment.Topology.Name) && ScheduledHost.On(deployment, node).Any());
        var read = await Task.WhenAll(hosts.Select(ReadAsync)).ConfigureAwait(false);
        var failed = read.SelectMany(one => one.Value ?? [])
            .Where(job => job.LastResult is DrScheduleResult.Failed or DrScheduleResult.Missed);
        return ([.. failed], [.. read.Select(one => one.Unknown?.Message).OfType<string>()]);

        async Task<Fact<List<DrSchedule>>> ReadAsync(INode node)
        {
            using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
            var jobs = JobsAsync(deployment, node, stop.Token);
            try
            {
                var state = await reading.ConfigureAwait(false);
                using var deadline = new Deadline(deployment.Limits().Usual, cancellation);
                return node == deployment.Nodes.Here || state.Node(node.Name).State == NodeState.Reachable
                    ? await deadline.AskAsync(node.Name, "Reading the scheduled jobs", late => jobs.WaitAsync(late))
                        .ConfigureAwait(false)
                    : default;
            }
            finally
            {
                await stop.CancelAsync().ConfigureAwait(false);
                await ((Task)jobs).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }
        }
    }

    private static async Task<List<DrSchedule>> JobsAsync(
        DeploymentSession deployment, INode node, CancellationToken cancellation)
    {
        var jobs = new List<DrSchedule>();
        var outcomes = ReadSchedules.OfNodesAsync(deployment, [node], cancellation);
        await foreach (var outcome in outcomes.ConfigureAwait(false))
        {
            jobs.AddRange((outcome.Value ?? throw outcome.Failure!).SelectMany(schedule => schedule.Jobs));
        }

        return jobs;
    }
}
