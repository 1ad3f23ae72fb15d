namespace ZabbixDR.Engine.Runs;

/// <summary>The full backup that a recovery has left out.</summary>
/// <param name="Run">The run's id.</param>
/// <param name="Repository">The repository that was to get the backup.</param>
/// <param name="Timeline">The timeline that the recovery has started.</param>
internal sealed record DueBackup(string Run, int Repository, int Timeline)
{
    public string Finding =>
        $"run {Run} ended without its full backup, and repository {Repository} has none of timeline {Timeline} or "
        + "later. The next restore needs one of the current timeline";
}
