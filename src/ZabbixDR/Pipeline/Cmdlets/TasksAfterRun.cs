using System.Runtime.CompilerServices;
using ZabbixDR.Commands.Recovery;
using ZabbixDR.Engine.Checks;
using ZabbixDR.Engine.Cluster;
using ZabbixDR.Engine.Deployment;
using ZabbixDR.Engine.Recovery.EtcdRestore;
using ZabbixDR.Engine.Recovery.Everything;
using ZabbixDR.Engine.Recovery.PointInTime;
using ZabbixDR.Engine.Recovery.Site;
using ZabbixDR.Engine.Recovery.Steps.Hosts;
using ZabbixDR.Engine.Schedules;

namespace ZabbixDR.Pipeline.Cmdlets;

/// <summary>What needs the user at once after a run has succeeded, whichever command has run it.</summary>
internal static class TasksAfterRun
{
    /// <summary>The tasks, each as the text of a warning.</summary>
    public static async IAsyncEnumerable<string> FindAsync(
        DeploymentSession deployment,
        DrPlan plan,
        RunCmdlet command,
        [EnumeratorCancellation] CancellationToken cancellation)
    {
        if (plan.Request is PointInTimeRequest { LeaveZabbixStopped: true }
            or ClusterRestoreRequest { LeaveZabbixStopped: true })
        {
            yield return "Zabbix is stopped, and nothing is monitored. Install the version that matches the recovered "
                + "data, and start the Zabbix servers.";
        }

        // A backup has the indexes of its day, and the hosts may have a newer operating system by now.
        if (plan.Request is ClusterRestoreRequest or PointInTimeRequest)
        {
            var limits = CheckThresholds.Of(deployment.Topology);
            var checks = CheckRun.ReadinessAsync(deployment, ["cluster.collation"], limits, cancellation);
            foreach (var finding in await DescribeAsync(checks, check => check.Status == CheckStatus.Fail))
            {
                yield return finding;
            }
        }

        if (plan.Request is PointInTimeRequest or ClusterRestoreRequest or SiteRestoreRequest or EtcdRestoreRequest
            && await PendingRestarts.DescribeAsync(deployment, cancellation) is { } pending)
        {
            yield return pending;
        }

        var hasMoved = RebuildNotices.AfterMove(plan).Any();
        switch (plan.Request)
        {
            case HostFilesRequest or UndeleteRequest when command is not RestoreDrClusterCommand:
                yield return "This run was only a part of Restore-DrCluster. Run that command again for the rest.";
                break;
            case SiteRestoreRequest:
            case ClusterRestoreRequest when hasMoved:
                // After a move, the run's list has asked for a new archive already.
                var findings = await DescribeAsync(
                    CheckRun.ReadinessAsync(deployment, cancellation),
                    check => !hasMoved || check.Id != "recovery.rebuild");
                if (findings.Count > 0)
                {
                    yield return $"Not ready for the next disaster:\n  {string.Join("\n  ", findings)}";
                }

                break;
            case ClusterRestoreRequest when ReadSchedules.CanHaveJobs(deployment.Topology):
                // The rebuild has brought the timers back, but not the module or all of the topology's folder.
                var here = ReadSchedules.OfNodesAsync(deployment, [deployment.Nodes.Here], cancellation);
                await foreach (var outcome in here)
                {
                    var jobs = (outcome.Value ?? []).SelectMany(host => host.Jobs)
                        .Where(job => job.State == DrScheduleState.Broken);
                    foreach (var same in jobs.GroupBy(job => job.BrokenReason, job => job.Job))
                    {
                        yield return $"The scheduled jobs {string.Join(", ", same)} are broken: {same.Key}. "
                            + "Run Install-DrSchedule.";
                    }
                }

                break;
        }
    }

    private static async Task<List<string>> DescribeAsync(IAsyncEnumerable<DrCheck> checks, Predicate<DrCheck> counts)
    {
        List<(string?, string)> findings = [];
        await foreach (var check in checks)
        {
            if (check is { Status: CheckStatus.Fail or CheckStatus.Error, IsAccepted: false } && counts(check))
            {
                findings.Add((check.Node, $"{check.Finding} ({check.Id}). {check.Remediation}"));
            }
        }

        return [.. NameList.ByText(findings)];
    }
}
