namespace ZabbixDR.Engine.Status;

/// <summary>The clock of a database or Zabbix server is wrong. It dates commits, backups and values.</summary>
internal static class WrongClock
{
    public static ScenarioDraft? Evaluate(Situation now)
    {
        var state = now.State;
        var clocks = Clocks(state);
        if (AgreeWithEachOther(clocks) || (clocks.Count < 2 && !clocks.Exists(one => IsWrong(one.Skew))))
        {
            return null;
        }

        // Two servers may disagree although each is close enough to this machine.
        var (node, skew) = clocks.Where(one => IsWrong(one.Skew))
            .DefaultIfEmpty(clocks.MaxBy(one => one.Skew.Duration())).First();
        var host = node == state.Primary?.Name ? $"the primary {node}" : node;
        return now.Scenario($"The clock of {host} is {Describe(skew)}", IfYouWait.NoRecovery, now.LossNow()) with
        {
            Cause = "it differs by that much from the clock of the management host",
            Decision = $"Correct the clock on {node}: see chronyc tracking or timedatectl there. Until then, commits, "
                + "backups and Zabbix's values can get wrong times. Take no backup while the primary's clock is ahead.",
            Next = NextCommand.Readiness("node.clock"),
        };
    }

    /// <summary>A sentence if the servers agree with each other, and only this machine differs; else null.</summary>
    public static string? NoteOnThisMachine(DeploymentState state) =>
        Clocks(state) is [var (_, skew), ..] clocks && AgreeWithEachOther(clocks) && IsWrong(skew)
            ? $"The clock of the management host is {Describe(-skew)}, compared with all servers. "
            : null;

    /// <summary>Whether a recent jump of a node's clock explains an age that this clock has measured.</summary>
    public static bool Explains(DeploymentState state, string? node, TimeSpan age, TimeSpan limit) =>
        node is not null && !AgreeWithEachOther(Clocks(state)) && state.SkewOf(node) is { } skew && IsWrong(skew)
        && (age - skew).Duration() <= limit;

    private static List<(string Node, TimeSpan Skew)> Clocks(DeploymentState state) =>
    [
        .. from node in state.Nodes
           where node.Node.Roles.Any(role => role is NodeRole.Postgres or NodeRole.ZabbixServer)
           let skew = state.SkewOf(node.Name)
           where skew is not null
           orderby node.Name != state.Primary?.Name
           select (node.Name, skew.Value),
    ];

    private static bool AgreeWithEachOther(List<(string Node, TimeSpan Skew)> clocks) =>
        clocks.Count > 1 && !IsWrong(clocks.Max(one => one.Skew) - clocks.Min(one => one.Skew));

    private static bool IsWrong(TimeSpan skew) => skew.Duration() > ClockSkew.Tolerance;

    // The measurement is a lower bound, so a jump of five hours would read as 4 h 59 min.
    private static string Describe(TimeSpan skew) =>
        $"{Ages.Text(TimeSpan.FromMinutes(Math.Round(skew.Duration().TotalMinutes)))} "
        + (skew < TimeSpan.Zero ? "behind" : "ahead");
}
