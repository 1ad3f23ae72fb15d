using ZabbixDR.Engine.Status;
using ZabbixDR.Pipeline.Output;

namespace ZabbixDR.Commands.Status;

/// <summary>Gets the state of the whole deployment on one screen.</summary>
/// <remarks>
/// <para>It asks all nodes at the same time: SSH, PostgreSQL, the Zabbix servers and proxies, the newest
/// backup, the last restore drill and the scheduled jobs that failed. On a cluster, it asks etcd and Patroni too. It
/// also asks the frontends that the topology names, which must reach their database. The primary is the server that
/// accepts writes now, even if a cluster's Patroni still names another one. The command changes nothing.</para>
/// <para>A node that does not answer within -Timeout counts as not responding, so that a lost host delays the result by
/// only a few seconds. LossBytes shows how much data you would lose if the primary were lost now. ArchiveAge shows how
/// much you would lose if all PostgreSQL servers were lost.</para>
/// </remarks>
/// <example>
/// <code>Get-DrStatus</code>
/// <para>Shows the state of the deployment.</para>
/// </example>
/// <example>
/// <code>Get-DrStatus -Watch</code>
/// <para>Shows the state and refreshes it every 2 seconds, until you press Ctrl+C.</para>
/// </example>
/// <example>
/// <code>(Get-DrStatus).Nodes | Where-Object -Not IsAnswering</code>
/// <para>Lists the nodes that do not answer in any way.</para>
/// </example>
/// <seealso cref="GetDrScenarioCommand"/>
/// <seealso cref="Checks.TestDrReadinessCommand"/>
/// <seealso cref="TestDrSurvivalCommand"/>
/// <seealso href="about_ZabbixDR"/>
[Cmdlet(VerbsCommon.Get, "DrStatus")]
[OutputType(typeof(DrStatus))]
public sealed class GetDrStatusCommand : StatusCmdlet
{
    private static readonly TimeSpan s_pause = TimeSpan.FromSeconds(2);

    /// <summary>Shows the state in the console and refreshes it until you press Ctrl+C. Returns no objects.</summary>
    [Parameter]
    public SwitchParameter Watch { get; set; }

    /// <inheritdoc/>
    protected override async Task EndAsync(CancellationToken cancellation)
    {
        if (!Watch)
        {
            WriteObject(await ReadStatus.RunAsync(Deployment, TimeLimit, cancellation));
            return;
        }

        for (var screen = new RefreshedScreen(Host, InvokeCommand); ; await Task.Delay(s_pause, cancellation))
        {
            // Each screen reads the settings again: somebody may be rebuilding a host meanwhile.
            await SettingsCache.DuringAsync(
                async () => screen.Show(await ReadStatus.RunAsync(Deployment, TimeLimit, cancellation)));
        }
    }
}
