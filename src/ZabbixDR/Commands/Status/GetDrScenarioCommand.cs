using ZabbixDR.Engine.Observation.Diagnosis;
using ZabbixDR.Engine.Status;

namespace ZabbixDR.Commands.Status;

/// <summary>Shows what has happened to the deployment, and names the next command.</summary>
/// <remarks>
/// <para>Run it first in every emergency. It checks the whole deployment, as Get-DrStatus does, and shows the evidence,
/// what happens automatically if you wait and by when, what is lost, and the next command with its parameters. It
/// changes nothing.</para>
/// <para>Run the command that it names, and then Get-DrScenario again, until it says "Everything runs". Decision names
/// what a person must decide or do before that command: for example, make sure that a lost host stays powered off. If
/// something could not be read, the result says "not known". That does not mean that it is lost.</para>
/// <para>Before it advises a point-in-time recovery, a rebuild, a failover or a repair of etcd, it plans it. It
/// adds the parameters that the plan needs, and shows the plan's loss. If the command would be refused, it gives the
/// step that removes the obstacle. Planning gets 15 seconds, or -Timeout if that is longer.</para>
/// <para>For a service that does not work, Cause has its own last error, from the journal or its log file. The
/// Observe profile reads no logs. The result is "Everything runs" only if one primary can keep accepting writes, each
/// standby is replicating, Zabbix is collecting data, WAL is archived and there is a usable backup. The WAL after that
/// backup must have no gap, and must be the primary's own; the Observe profile does not check that. No backup label may
/// be in the future, and the clocks of the database and Zabbix servers must agree within 5 minutes.</para>
/// <para>Each frontend must show its login page, and no media type may have failed all its recent alerts. These are the
/// readiness checks zabbix.frontend and zabbix.alerts. They send no alert, and do not log in.</para>
/// <para>It cannot see that data was deleted or changed by mistake, and still says "Everything runs".
/// Find-PgRecoveryTarget finds the point in time before the mistake, and Restore-PgPointInTime recovers to it.</para>
/// </remarks>
/// <example>
/// <code>Get-DrScenario</code>
/// <para>Shows what has happened and what to do.</para>
/// </example>
/// <example>
/// <code>if (-not (Get-DrScenario).IsHealthy) { exit 1 }</code>
/// <para>Ends a monitoring script with an error if anything is wrong.</para>
/// </example>
/// <seealso cref="GetDrStatusCommand"/>
/// <seealso cref="Recovery.InvokeDrFailoverCommand"/>
/// <seealso cref="Checks.DebugDrDeploymentCommand"/>
/// <seealso href="about_ZabbixDR_Recovery"/>
[Cmdlet(VerbsCommon.Get, "DrScenario")]
[OutputType(typeof(DrScenario))]
public sealed class GetDrScenarioCommand : StatusCmdlet
{
    /// <inheritdoc/>
    protected override async Task EndAsync(CancellationToken cancellation)
    {
        var state = await ReadAsync(cancellation);
        state = await ReadDiagnosis.RunAsync(Deployment, state, Timeout, cancellation);
        WriteObject(await ScenarioRules.OfAsync(Deployment, state, Timeout, cancellation));
    }
}
