using ZabbixDR.Engine.Files;

namespace ZabbixDR.Engine.Checks.Readiness.Etcd;

/// <summary>
/// The newest snapshot file with a correct checksum is recent. A newer file that is damaged does not count, and is
/// reported.
/// </summary>
internal sealed class EtcdSnapshotAge : Check<NewestSnapshot>
{
    private const string Remedy = "Run Save-EtcdSnapshot.";

    public override string Id => "etcd.snapshot-age";

    public override string Title => "The newest valid etcd snapshot is recent";

    public override string Tries => "Verifies the checksum of the snapshots on the management host, newest first.";

    public override string? NotApplicable(DrTopology topology) => Sections.MissingSnapshots(topology);

    public override StateParts Parts => StateParts.None;

    public override IEnumerable<DrCheck> Evaluate(
        DeploymentState state, NewestSnapshot facts, CheckThresholds limits) =>
        [Evaluate(facts, state.At, limits.SnapshotAge)];

    protected override Task<NewestSnapshot> ReadAsync(
        CheckContext context, DeploymentState state, CancellationToken cancellation) =>
        NewestSnapshot.ReadAsync(state.Topology, cancellation);

    /// <summary>The result.</summary>
    internal static DrCheck Evaluate(NewestSnapshot newest, DateTimeOffset now, TimeSpan limit)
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
            return [.. ClockSkew.NewestFirst(files, file => file.LastWriteTimeUtc, Clock.Now)];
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
