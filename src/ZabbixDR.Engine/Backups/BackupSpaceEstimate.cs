using ZabbixDR.Engine.PgBackRest;

namespace ZabbixDR.Engine.Backups;

/// <summary>
/// Whether the next set fits into the repository, estimated from the last sets of its type. Only a directory on the
/// node has a size that can be read. There is no estimate for an object store or for a repository host. For the first
/// set of a type there is one only if the directory is full.
/// </summary>
/// <param name="Sets">The sets that the estimate is based on, oldest first.</param>
/// <param name="Directory">The repository's directory.</param>
/// <param name="Free">The free space there, in bytes.</param>
internal sealed record BackupSpaceEstimate(IReadOnlyList<PgBackRestBackup> Sets, string Directory, long Free)
{
    // The largest of the last three sets plus 20%. Few databases grow faster than that between two sets.
    private const int History = 3;
    private const double Reserve = 1.2;

    // Less than the manifest and the WAL of any set.
    private const long Least = 256 << 10;

    /// <summary>The space that the next set may need, in bytes.</summary>
    public long Estimate => Sets.Count == 0 ? Least : (long)(Largest * Reserve);

    private long Largest => Sets.Max(set => set.RepositoryBackupSize);

    /// <inheritdoc/>
    public override string ToString() => Sets.Count == 0
        ? $"{Directory} has {ByteSize.ToText(Free)} free, too little for any set"
        : $"the last {(Sets.Count == 1 ? "set" : $"{Sets.Count} sets")} of this type took up to "
        + $"{ByteSize.ToText(Largest)} ({string.Join(", ", Sets)}); "
        + $"with 20% more, the next one needs {ByteSize.ToText(Estimate)}, "
        + $"and {Directory} has {ByteSize.ToText(Free)} free";

    /// <summary>Makes the estimate; null where there is too little data for one.</summary>
    /// <param name="node">The node that will run the backup.</param>
    /// <param name="request">The requested backup.</param>
    /// <exception cref="DrException">Those of <see cref="INode"/>.</exception>
    public static async Task<BackupSpaceEstimate?> ReadAsync(
        DeploymentSession deployment, INode node, BackupRequest request, CancellationToken cancellation)
    {
        // pgBackRest reports configuration and repository errors itself.
        var (configured, _) = await DrException.TryAsync(
            deployment.SettingsOf(node, cancellation).PgBackRestAsync).ConfigureAwait(false);
        if (configured?.File.LocalRepositories is not { Count: > 0 } local)
        {
            return null;
        }

        var client = deployment.PgBackRest;
        var number = request.Repository ?? configured.File.FirstRepository;
        if (!local.TryGetValue(number, out var directory)
            || await client.FreeSpaceAsync(node, directory, cancellation).ConfigureAwait(false) is not { } free)
        {
            return null;
        }

        var (content, _) = await DrException.TryAsync(
            () => client.AtMost(request.TimeLimit).ReadAsync(node, number, cancellation)).ConfigureAwait(false);
        return Of(Latest(request.Type, content?.Backups ?? []), directory, free);
    }

    /// <summary>The estimate from earlier sets; null if they are needed for it, and there are none.</summary>
    internal static BackupSpaceEstimate? Of(IReadOnlyList<PgBackRestBackup> sets, string directory, long free) =>
        sets.Count > 0 || free < Least ? new BackupSpaceEstimate(sets, directory, free) : null;

    /// <summary>The latest sets of the type that the next backup will really have.</summary>
    internal static IReadOnlyList<PgBackRestBackup> Latest(
        PgBackRestBackupType type, IReadOnlyList<PgBackRestBackup> sets)
    {
        // Without a full set to build on, pgBackRest makes a full one.
        var made = sets.Any(set => set.Type == PgBackRestBackupType.Full) ? type : PgBackRestBackupType.Full;
        return [.. sets.Where(set => set.Type == made).TakeLast(History)];
    }
}
