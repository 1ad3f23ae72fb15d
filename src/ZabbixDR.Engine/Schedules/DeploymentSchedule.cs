namespace ZabbixDR.Engine.Schedules;

/// <summary>The schedules of all nodes and of this machine.</summary>
/// <param name="Jobs">The jobs that are or should be installed.</param>
/// <param name="Failures">Why the jobs of some hosts could not be read.</param>
internal sealed record DeploymentSchedule(IReadOnlyList<DrSchedule> Jobs, IReadOnlyList<DrException> Failures)
{
    /// <summary>Set if installing the jobs would replace those of another deployment.</summary>
    public NameConflict? Conflict { get; init; }
}
