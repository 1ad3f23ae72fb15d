namespace ZabbixDR.Engine.Status;

/// <summary>A jump host does not answer, and the nodes behind it are not known to be off.</summary>
internal static class LostJumpHost
{
    /// <summary>A server that cannot be asked may be the primary, so this comes before all advice.</summary>
    public static ScenarioDraft? HidesServer(Situation now) =>
        Hidden(now).Exists(node => node.Node.Roles.Contains(NodeRole.Postgres)) ? Evaluate(now) : null;

    public static ScenarioDraft? Evaluate(Situation now)
    {
        var hidden = Hidden(now);
        var title = $"The jump host {hidden.FirstOrDefault()?.DeadJumpHost} does not answer";
        return hidden.Count == 0 ? null : now.Scenario(title, IfYouWait.Unknown, "not known") with
        {
            Cause = hidden[0].Reason,
            Decision = "Repair the jump host or the route to it, or name another one with ProxyJump in ssh_config and "
                + "run Connect-DrDeployment again. Do not fail over: the nodes behind it may still be serving.",
            Next = NextCommand.ListNodeFailures,
        };
    }

    /// <summary>A line for each dead jump host.</summary>
    public static IEnumerable<string> Describe(DeploymentState state) =>
        from node in state.Nodes
        where node.DeadJumpHost is not null
        group node.Name by node.DeadJumpHost into behind
        select $"the jump host {behind.Key} does not answer; behind it: {string.Join(", ", behind)}";

    private static List<NodeReading> Hidden(Situation now) =>
        [.. now.State.Nodes.Where(node => node.DeadJumpHost is not null).Except(now.Silent)];
}
