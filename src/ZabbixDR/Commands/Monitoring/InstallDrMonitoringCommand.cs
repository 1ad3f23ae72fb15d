using ZabbixDR.Engine.Checks;
using ZabbixDR.Engine.Monitoring;
using ZabbixDR.Engine.Nodes.Secrets;
using ZabbixDR.Engine.Zabbix;

namespace ZabbixDR.Commands.Monitoring;

/// <summary>Imports the template ZabbixDR into Zabbix, and creates the host that receives the results.</summary>
/// <remarks>
/// <para>The template discovers checks, scheduled jobs and repositories. A check that does not pass opens a problem
/// with its remedy, and so do 3 hours without results. The dashboard of the host shows the backup age, the recovery
/// window and the last verified restore. Your own actions in Zabbix decide who is notified.</para>
/// <para>monitoring.zabbix of the topology has the name of the host, its group and its encryption. Run the command
/// again after you change the encryption, and after an upgrade of the module. It deletes nothing, and keeps the macros,
/// tags and groups of the host. It does not touch a host that lacks the template (MonitoringHostTaken).</para>
/// <para>The host accepts results only from the Zabbix servers themselves, or with via: direct from this machine. The
/// command writes these addresses into the host's macro {$ZABBIXDR.SENDERS}, unless you have given it another value.
/// Run it again after a change of via or of these addresses.</para>
/// <para>The user or token must be allowed to write templates and hosts; only a Super admin can create the host group.
/// The URL must be https, or http to the loopback address of the machine that runs the command: localhost, 127.0.0.0/8
/// or ::1 (FrontendWithoutTls). No proxy is used, and no redirect is followed.</para>
/// </remarks>
/// <example>
/// <code>Install-DrMonitoring; Test-DrReadiness | Send-DrMetric</code>
/// <para>Uses the frontends and the API token of the topology, and sends the first results.</para>
/// </example>
/// <example>
/// <code>Install-DrMonitoring https://10.1.0.100/zabbix -Credential (Get-Credential Admin)</code>
/// <para>Logs in at one frontend with a user and a password.</para>
/// </example>
/// <seealso cref="SendDrMetricCommand"/>
/// <seealso cref="Schedules.InstallDrScheduleCommand"/>
/// <seealso cref="Checks.TestZabbixFrontendCommand"/>
[Cmdlet(VerbsLifecycle.Install, "DrMonitoring", SupportsShouldProcess = true, ConfirmImpact = ConfirmImpact.Medium)]
[OutputType(typeof(DrMonitoring))]
public sealed class InstallDrMonitoringCommand : DeploymentCmdlet
{
    /// <summary>URL of a frontend. Default: the first one of the topology that works.</summary>
    [Parameter(Position = 0)]
    [ValidateNotNull]
    public Uri? Uri { get; set; }

    /// <summary>User and password in Zabbix. Default: the API token of the topology.</summary>
    [Parameter]
    [ValidateNotNull]
    public PSCredential? Credential { get; set; }

    /// <inheritdoc/>
    protected override async Task EndAsync(CancellationToken cancellation)
    {
        var login = Credential is null
            ? null
            : new FrontendLogin(Credential.UserName, new Secret(Credential.GetNetworkCredential().Password));
        var frontends = Uri is null ? TestFrontends.Of(Deployment.Topology) : [Uri];
        var installation = await InstallMonitoring.PrepareAsync(Deployment, frontends, login, cancellation);
        if (AskToChange(installation.Target, installation.Action) is { } permit)
        {
            WriteObject(await installation.RunAsync(permit, cancellation));
        }
    }
}
