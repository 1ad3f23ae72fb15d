using ZabbixDR.Engine.Etcd.Snapshots;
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
        var limit = context.Thresholds.SnapshotAge;
        var directory = context.Deployment.Topology.Etcd!.SnapshotDirectory!;
        string? damaged = null;
        foreach (var file in NewestFirst(directory))
        {
            var snapshot = await SnapshotFile.CheckAsync(file.FullName, cancellation).ConfigureAwait(false);
            if (snapshot.Status == EtcdSnapshotStatus.Valid)
            {
                var subject = $"the newest valid snapshot, {file.Name},";
                var result = Verdict.OfAge(null, subject, context.Now - file.LastWriteTimeUtc, limit, Remedy);
                return [damaged is null || result.Status != CheckStatus.Pass ? result : Warn(result, damaged)];
            }

            damaged ??= $"{file.Name} is newer and damaged ({snapshot.Status}): {snapshot.Reason}";
        }

        var none = None(Ages.Limit(limit), directory);
        return [damaged is null ? none : none with { Finding = damaged }];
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
