using ZabbixDR.Engine.Nodes.Probes;

namespace ZabbixDR.Engine.Checks.Readiness.Nodes;

/// <summary>The clock of a node agrees with the clock of this machine. Recovery targets are points in time.</summary>
internal sealed class NodeClockSkew : NodeCheck<NodeClock>
{
    private const string Remedy = "See chronyc tracking or timedatectl on the node and on the management host. "
        + "If all nodes have the same difference, the clock of the management host is wrong.";

    public override string Id => "node.clock";

    public override string Title => "The node's clock is correct";

    public override string Tries => "Reads the clock of each node, and compares it with that of the management host.";

    public override DrCheck Evaluate(DrTopologyNode node, NodeClock facts, CheckThresholds limits)
    {
        var expected = $"at most {Seconds(limits.ClockSkew)} from the management host's clock";
        var direction = facts.Skew < TimeSpan.Zero ? "behind" : "ahead";
        var actual = $"{Seconds(facts.Skew.Duration())} {direction}, ± {Seconds(facts.Uncertainty)}";
        if (facts.AtLeast > limits.ClockSkew)
        {
            return Verdict.Fail(node.Name, expected, actual, $"its clock is {actual}", Remedy);
        }

        return facts.IsPrecise || facts.Skew.Duration() + facts.Uncertainty <= limits.ClockSkew
            ? Verdict.Pass(node.Name, expected, actual)
            : Verdict.Unknown(node.Name, $"it responds too slowly for its clock to be compared: {actual}", Remedy);
    }

    protected override Task<NodeClock> ReadAsync(CheckContext context, INode node, CancellationToken cancellation) =>
        NodeClock.ReadAsync(node, cancellation);

    private static string Seconds(TimeSpan time) =>
        string.Create(CultureInfo.InvariantCulture, $"{time.TotalSeconds:0.###} s");
}
