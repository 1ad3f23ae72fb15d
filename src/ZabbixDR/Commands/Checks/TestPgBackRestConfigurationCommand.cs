using ZabbixDR.Engine.Backups;
using ZabbixDR.Engine.Checks.Settings;
using ZabbixDR.Engine.Nodes;
using ZabbixDR.Engine.PgBackRest;

namespace ZabbixDR.Commands.Checks;

/// <summary>Compares pgBackRest's configuration on the nodes with the topology, and between the nodes.</summary>
/// <remarks>
/// <para>Use it to find configuration drift. It checks the owner and mode of the file, each option that the topology
/// defines, options that are set twice, files in conf.d, options that the installed version does not know, and
/// differences between the nodes. It changes nothing.</para>
/// <para>Secrets are masked on the node before anything is sent. If the login user can read the file, the command also
/// checks that they match the topology; otherwise this check is Skipped.</para>
/// </remarks>
/// <example>
/// <code>
/// Test-PgBackRestConfiguration | Where-Object Status -notin Pass, Skipped |
///     Format-List Id, Node, Expected, Actual, Remediation
/// </code>
/// <para>Shows what differs, on which node, and what to do.</para>
/// </example>
/// <seealso cref="Backups.InstallPgBackRestConfigurationCommand"/>
/// <seealso cref="TestDrTopologyCommand"/>
[Cmdlet(VerbsDiagnostic.Test, "PgBackRestConfiguration")]
[OutputType(typeof(DrCheck))]
public sealed class TestPgBackRestConfigurationCommand : ObservedNodesCmdlet
{
    /// <summary>Maximum number of nodes to query at the same time, 1 to 1024. Default: 16.</summary>
    [Parameter]
    [ValidateRange(1, 1024)]
    public int ThrottleLimit { get; set; } = NodeFanOut.DefaultThrottleLimit;

    /// <summary>
    /// Maximum time for one pgBackRest query, such as 30s; up to 49d. Default: 1 minute. An object store that does not
    /// answer is reported after 45 seconds, with the number of its repository.
    /// </summary>
    [Parameter]
    [Duration(IsLimit = true)]
    public TimeSpan Timeout { get; set; } = PgBackRestClient.DefaultTimeLimit;

    /// <inheritdoc/>
    protected override async Task EndAsync(CancellationToken cancellation)
    {
        var nodes = InstallPgBackRestConfiguration.NodesOf(Deployment).Intersect(ChosenNodes());
        var checks = await ComparePgBackRestConfiguration.RunAsync(
            Deployment, nodes, ThrottleLimit, Timeout, cancellation);
        WriteObject(checks, enumerateCollection: true);
    }
}
