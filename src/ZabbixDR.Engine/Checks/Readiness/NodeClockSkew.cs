using System.Globalization;
using ZabbixDR.Engine.Nodes;
using ZabbixDR.Engine.Nodes.Probes;

namespace ZabbixDR.Engine.Checks.Readiness;

/// <summary>The clock of a node agrees with the clock of this machine. Recovery targets are points in time.</summary>
internal sealed class NodeClockSkew : NodeCheck
{
    private const string Remedy = "See chronyc tracking or timedatectl on the node and on the management host. "
        + "If all nodes have the same difference, the clock of the management host is wrong.";

    public override string Id => "node.clock";

    public override string Title => "The clock of the node is right";

    public override async Task<DrCheck> AskAsync(CheckContext context, INode node, CancellationToken cancellation)
    {
        var limit = context.Thresholds.ClockSkew;
        var clock = await NodeClock.ReadAsync(node, cancellation).ConfigureAwait(false);
        var expected = $"at most {Seconds(limit)} from the management host's clock";
        var direction = clock.Skew < TimeSpan.Zero ? "behind" : "ahead";
        var actual = $"{Seconds(clock.Skew.Duration())} {direction}, ± {Seconds(clock.Uncertainty)}";
        return clock.AtLeast <= limit
            ? Verdict.Pass(node.Name, expected, actual)
            : Verdict.Fail(node.Name, expected, actual, $"its clock is {actual}", Remedy);
    }

    private static string Seconds(TimeSpan time) =>
        string.Create(CultureInfo.InvariantCulture, $"{time.TotalSeconds:0.###} s");
}
