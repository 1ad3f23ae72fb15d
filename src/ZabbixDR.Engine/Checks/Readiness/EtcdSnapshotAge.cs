using ZabbixDR.Engine.Files;

namespace ZabbixDR.Engine.Checks.Readiness;

/// <summary>
/// The newest snapshot file with a correct checksum is recent. A newer file that is damaged does not count, and is
/// reported.
/// </summary>
internal sealed class EtcdSnapshotAge : ICheck
{
    private const string Remedy = "Run Save-EtcdSnapshot.";

    public string Id => "etcd.snapshot-age";

    public string Title => "The newest valid etcd snapshot is recent";

    public string? NotApplicable(DrTopology topology) => Sections.MissingSnapshots(topology);

    public async Task<IReadOnlyList<DrCheck>> RunAsync(CheckContext context, CancellationToken cancellation)
    {
        var newest = await NewestSnapshot.ReadAsync(context.Deployment.Topology, cancellation).ConfigureAwait(false);
        return [Judge(newest, context.Now, context.Thresholds.SnapshotAge)];
    }

    /// <summary>The result.</summary>
    internal static DrCheck Judge(NewestSnapshot newest, DateTimeOffset now, TimeSpan limit)
    {
        if (newest.SavedAt is not { } saved)
        {
            var none = None(Ages.Limit(limit), newest.Directory);
            return none with { Finding = newest.Damaged ?? none.Finding };
        }

        var result = Verdict.OfAge(null, $"the newest valid snapshot, {newest.Name},", now - saved, limit, Remedy);
        return newest.Damaged is null || result.Status != CheckStatus.Pass ? result : Warn(result, newest.Damaged);
    }

    /// <summary>The result if there is no snapshot.</summary>
    internal static DrCheck None(string expected, string directory) =>
        Verdict.Fail(null, expected, "none", $"there is no snapshot in {directory}", Remedy);

    internal static List<FileInfo> NewestFirst(string directory)
    {
        try
        {
            var files = new DirectoryInfo(directory).EnumerateFiles("*.db");
            return [.. files.OrderByDescending(file => file.LastWriteTimeUtc)];
        }
        catch (DirectoryNotFoundException)
        {
            return [];
        }
        catch (Exception error) when (FileErrors.Knows(error))
        {
            throw FileErrors.From("Looking for etcd snapshots", directory, error);
        }
    }

    private static DrCheck Warn(DrCheck result, string damaged) =>
        result with { Status = CheckStatus.Warn, Finding = damaged, Remediation = Remedy };
}
