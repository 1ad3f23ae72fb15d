using ZabbixDR.Engine.Checks;
using ZabbixDR.Engine.Nodes;

namespace ZabbixDR.Commands.Checks;

/// <summary>
/// Tests whether the nodes are ready for backups and recoveries: connection, identity, clock, programs, disk space and
/// privileges.
/// </summary>
/// <remarks>
/// Use it after the setup, and when a command fails on one node. Each check returns an object with a stable id, the
/// expected and the actual value, and what to do. If a node cannot be reached, it has one Fail, and its other checks
/// are Errors. Clocks are compared with the clock of the management host. The command changes nothing.
/// </remarks>
/// <example>
/// <code>Test-DrNode | Where-Object Status -notin Pass, Skipped | Format-List Id, Node, Finding, Remediation</code>
/// <para>Shows what is wrong with the nodes and what to do.</para>
/// </example>
/// <example>
/// <code>Test-DrNode pg-* -Profile Observe -MinFreePercent 25</code>
/// <para>Tests the PostgreSQL nodes for a user who only monitors, and requires 25% free space on each file
/// system.</para>
/// </example>
/// <seealso cref="Setup.GetDrNodeCommand"/>
/// <seealso cref="Setup.NewDrSudoRuleCommand"/>
/// <seealso cref="TestDrTopologyCommand"/>
/// <seealso cref="TestDrReadinessCommand"/>
[Cmdlet(VerbsDiagnostic.Test, "DrNode")]
[OutputType(typeof(DrCheck))]
public sealed class TestDrNodeCommand : ObservedNodesCmdlet
{
    /// <summary>
    /// Privileges that the login user should have. Missing privileges of Operate are a Warn: then another user must run
    /// backups and recoveries. Default: both profiles.
    /// </summary>
    [Parameter]
    public DrRightsProfile[] Profile { get; set; } = [DrRightsProfile.Observe, DrRightsProfile.Operate];

    /// <summary>
    /// Maximum difference between the clock of a node and the clock of the management host, such as 5s. Default:
    /// readiness.maxClockSkew of the topology, or 1 second, where etcd begins to warn.
    /// </summary>
    [Parameter]
    [Duration]
    public TimeSpan MaxClockSkew { get; set; } = CheckThresholds.DefaultClockSkew;

    /// <summary>
    /// Minimum free space on each file system, in percent, 0 to 100. Default: readiness.minFreePercent of the topology,
    /// or 10.
    /// </summary>
    [Parameter]
    [ValidateRange(0, 100)]
    public int MinFreePercent { get; set; } = CheckThresholds.DefaultFreePercent;

    /// <summary>Maximum number of nodes to query at the same time, 1 to 1024. Default: 16.</summary>
    [Parameter]
    [ValidateRange(1, 1024)]
    public int ThrottleLimit { get; set; } = NodeFanOut.DefaultThrottleLimit;

    /// <inheritdoc/>
    protected override async Task EndAsync(CancellationToken cancellation)
    {
        var usual = CheckThresholds.Of(Deployment.Topology);
        var thresholds = new CheckThresholds
        {
            ClockSkew = GivenOr(MaxClockSkew, usual.ClockSkew),
            FreePercent = GivenOr(MinFreePercent, usual.FreePercent),
        };
        var nodes = ChosenNodes();
        await foreach (var check in NodeReadiness.RunAsync(
            Deployment, nodes, Profile, thresholds, ThrottleLimit, cancellation))
        {
            WriteObject(check);
        }
    }
}
