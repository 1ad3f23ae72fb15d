using ZabbixDR.Engine.Evidence.Objectives;

namespace ZabbixDR.Commands.Evidence;

/// <summary>Compares the recovery objectives with live settings and measured runs.</summary>
/// <remarks>
/// <para>The objectives section of the topology has the maximum loss of data (RPO) and the maximum outage (RTO) for
/// each failure. The command compares them with what the deployment shows now: the timeouts of Zabbix, WAL archiving,
/// the last restore drill, and the journals of earlier recoveries. On a cluster, its synchronous standby and Patroni's
/// timeouts count too.</para>
/// <para>It does not estimate. Anything that has not been measured is Unknown, and Evidence says what is missing.
/// Settings alone can show only that an objective is missed: the outage is longer than the timeouts.</para>
/// <para>Suggested starting values: for a failover rpo 0, or 5s with asynchronous replication. As rto, 65s for
/// server-failure, 30s for database-failover-sync and database-failover-async, 3m for site-loss, 15m for
/// site-loss-without-quorum, 1h for database-corruption, and 4h for full-rebuild. A single server has only
/// server-failure, database-corruption and full-rebuild.</para>
/// </remarks>
/// <example>
/// <code>Get-DrRecoveryObjective</code>
/// <para>Shows the objectives for each failure, and whether they would be met now.</para>
/// </example>
/// <example>
/// <code>Get-DrRecoveryObjective | Where-Object RtoStatus -ne Met | Format-List Scenario, Evidence</code>
/// <para>Shows why an outage may last too long, or what has to be measured.</para>
/// </example>
/// <seealso cref="Status.TestDrSurvivalCommand"/>
/// <seealso cref="Status.InvokeDrDrillCommand"/>
/// <seealso cref="Recovery.InvokePgRestoreDrillCommand"/>
[Cmdlet(VerbsCommon.Get, "DrRecoveryObjective")]
[OutputType(typeof(DrRecoveryObjective))]
public sealed class GetDrRecoveryObjectiveCommand : DeploymentCmdlet
{
    /// <inheritdoc/>
    protected override async Task EndAsync(CancellationToken cancellation)
    {
        WriteObject(await ReadObjectives.RunAsync(Deployment, cancellation), enumerateCollection: true);
        if (Deployment.Topology.Objectives.Count == 0)
        {
            Say("The topology file has no objectives. Get-Help Get-DrRecoveryObjective suggests starting values.");
        }
    }
}
