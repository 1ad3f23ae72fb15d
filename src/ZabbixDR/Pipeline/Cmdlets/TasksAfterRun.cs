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

namespace ZabbixDR.Pipeline.Cmdlets;

/// <summary>What is left for the user after a run has succeeded, whichever command has run it.</summary>
internal static class TasksAfterRun
{
    /// <summary>The tasks, each as the text of a warning.</summary>
    public static async IAsyncEnumerable<string> FindAsync(
        DeploymentSession deployment,
        DrPlan plan,
        RunCmdlet command,
        [EnumeratorCancellation] CancellationToken cancellation)
    {
        if (plan.Request is PointInTimeRequest { LeaveZabbixStopped: true })
        {
            yield return "Zabbix is stopped, and nothing is monitored. Install the version that fits the recovered "
                + "data, and start the Zabbix servers.";
        }

        if (plan.Request is PointInTimeRequest { KeepHistory: false, InPlace: false })
        {
            yield return "The history and trends since the target are only in the kept data. To carry them over: "
                + $"Get-PgKeptData | Where-Object Run -eq {plan.Id} | Restore-ZabbixHistory";
        }

        // A backup has the indexes of its day, and the hosts may have a newer operating system by now.
        if (plan.Request is ClusterRestoreRequest or PointInTimeRequest)
        {
            var limits = CheckThresholds.Of(deployment.Topology);
            var checks = CheckRun.ReadinessAsync(deployment, ["cluster.collation"], limits, cancellation);
            await foreach (var check in checks)
            {
                if (check is { Status: CheckStatus.Fail, IsAccepted: false })
                {
                    yield return $"{check.Finding}. {check.Remediation}";
                }
            }
        }

        if (plan.Request is PointInTimeRequest or ClusterRestoreRequest or SiteRestoreRequest or EtcdRestoreRequest
            && await PendingRestarts.DescribeAsync(deployment, cancellation) is { } pending)
        {
            yield return pending;
        }

        var afterMove = plan.Request is HostFilesRequest ? null : RebuildNotices.AfterMove(plan);
        if (afterMove is not null)
        {
            yield return afterMove;
        }

        switch (plan.Request)
        {
            case PointInTimeRequest { Fenced.Count: > 0 } request:
                yield return $"{string.Join(", ", request.Fenced)} was left out. When a database host is back, start "
                    + "Patroni there: it rewinds the old data. If it cannot, rebuild the member with "
                    + "Reset-PatroniMember.";
                break;
            case HostFilesRequest or UndeleteRequest when command is not RestoreDrClusterCommand:
                yield return "This run was only a part of Restore-DrCluster. Run that command again for the rest.";
                break;
            case SiteRestoreRequest:
            case ClusterRestoreRequest when afterMove is not null:
                await foreach (var check in CheckRun.ReadinessAsync(deployment, cancellation))
                {
                    // The task above has asked for a new archive already.
                    if (check is { Status: CheckStatus.Fail or CheckStatus.Error, IsAccepted: false }
                        && (afterMove is null || check.Id != "recovery.rebuild"))
                    {
                        yield return
                            $"Not ready for the next disaster ({check.Id}): {check.Finding}. {check.Remediation}";
                    }
                }

                break;
        }
    }
}
