namespace ZabbixDR.Engine.Backups;

/// <summary>What to check in the repositories.</summary>
/// <param name="Repository">The number of one repository; null for all.</param>
/// <param name="Full">Whether to read every file and compare it with its checksum.</param>
/// <param name="ArchiveDelay">The longest time that finished WAL may wait to be archived.</param>
/// <param name="TimeLimit">The longest time for reading one repository. It grows with the repository's size.</param>
public sealed record RepositoryRequest(int? Repository, bool Full, TimeSpan ArchiveDelay, TimeSpan TimeLimit)
{
    /// <summary>The labels of the only backup sets whose faults count; null for all faults.</summary>
    public IReadOnlyList<string>? Sets { get; init; }
}
