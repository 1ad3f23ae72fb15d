using ZabbixDR.Engine.Recovery.Steps.Patroni;
using ZabbixDR.Engine.Recovery.Steps.SingleServer;
using ZabbixDR.Engine.Runs.Waits;

namespace ZabbixDR.Engine.Recovery.Steps.Postgres;

/// <summary>A step that waits until a server that the run has started accepts writes.</summary>
internal abstract record WaitForWrites : NodeStep
{
    /// <summary>The step that fits the deployment's layout.</summary>
    /// <param name="node">The server's node.</param>
    /// <param name="on">The timeline that it will write, in words.</param>
    /// <param name="after">The timeline that this one must be above.</param>
    /// <param name="undo">How the step is undone in this plan.</param>
    public static WaitForWrites For(DeploymentSession deployment, INode node, string on, int after, string undo) =>
        deployment.Layout.Choose<WaitForWrites>(
            WaitForPrimary.Plan(node, on, after, undo), WaitForServer.Plan(node, on, after, undo));

    public override IEnumerable<AwaitedService> Awaits() => [new(Node!, NodeRole.Postgres) { IsPromoted = true }];

    public override bool MakesPrimary() => true;

    public override bool Displaces(string primary, string patroniUnit) => Node != primary;
}
