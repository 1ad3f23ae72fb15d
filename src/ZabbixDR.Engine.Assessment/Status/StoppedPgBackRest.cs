namespace ZabbixDR.Engine.Status;

/// <summary>Somebody ran "pgbackrest stop" on a host. A standby shows that only once it has to archive.</summary>
internal static class StoppedPgBackRest
{
    /// <summary>Replaces the advice of a scenario with the start; null if no host is stopped.</summary>
    public static ScenarioDraft? Before(DeploymentState state, ScenarioDraft scenario)
    {
        var node = state.Nodes.OrderByDescending(one => one.Name == state.Primary?.Name)
            .FirstOrDefault(one => one.StopFiles.Count > 0);
        return node?.StopFiles[0] is not { } file ? null : scenario with
        {
            Title = Causes.Join(scenario.Title is "" ? null : scenario.Title, $"pgBackRest is stopped on {node}")!,
            Cause = Causes.Join(scenario.Cause, $"somebody ran pgbackrest stop on {node}: {file}"),
            Decision = "Make sure that the maintenance for which it was stopped has finished.",
            Next = NextCommand.Sudo(state, node.Name, ["-u", file.User, .. file.Start]),
        };
    }
}
