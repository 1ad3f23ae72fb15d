using ZabbixDR.Engine.Configuration;
using ZabbixDR.Engine.Configuration.Store;
using ZabbixDR.Engine.Snapshots;
using ZabbixDR.Engine.Store;

namespace ZabbixDR.Engine.Checks.Readiness.Repository;

/// <summary>What a rebuild would get from a repository.</summary>
/// <param name="Archive">Its newest archive, read back; null if it has none.</param>
/// <param name="Snapshot">The same for the snapshots.</param>
/// <param name="Changed">The files of the topology that have changed since that archive.</param>
internal sealed record NewestCopies(DrConfigurationBackup? Archive, EtcdSnapshotFile? Snapshot, string[] Changed);

internal sealed class RepositoryCopies : Check<(string Place, Fact<NewestCopies> Copies)[]>
{
    private const string Expected = "a current archive, snapshot and topology";
    private const string BackUp = "Run Backup-DrConfiguration.";
    private const string Save = "Run Save-EtcdSnapshot.";

    public override string Id => "repository.copies";

    public override string Title => "Each repository has everything that a rebuild needs";

    public override string Tries => "Reads the newest archive, topology and etcd snapshot back from each repository, "
        + "and verifies them with configuration.key. Compares the topology and its files with the current ones.";

    public override string? NotApplicable(DrTopology topology) => topology.Configuration is { InRepository: true }
        ? Sections.OnlyObserves(topology)
        : "configuration.inRepository is not set";

    public override StateParts Parts => StateParts.None;

    public override IEnumerable<DrCheck> Evaluate(
        DeploymentState state, (string Place, Fact<NewestCopies> Copies)[] facts, CheckThresholds limits) =>
        facts.Select(one => one.Copies switch
        {
            { Unknown: ({ Kind: DrErrorKind.InvalidData } or { Id: "RepositoryCopyMissing" }) and var bad } =>
                Fail(one.Place, bad.Finding, BackUp),
            { Unknown: { } failure } => Verdict.Unknown(failure, Expected),
            var (copies, _) => Evaluate(one.Place, copies!, state, limits),
        });

    protected override Task<(string Place, Fact<NewestCopies> Copies)[]> ReadAsync(
        CheckContext context, DeploymentState state, CancellationToken cancellation)
    {
        return Task.WhenAll(context.Deployment.Configuration.Repositories().Select(TryAsync));

        async Task<(string, Fact<NewestCopies>)> TryAsync(IRepositoryPlace place) => (
            place.Name,
            await DrException.TryAsync(() => ReadAsync(context.Deployment, place, cancellation)).ConfigureAwait(false));
    }

    private static DrCheck Evaluate(string place, NewestCopies copies, DeploymentState state, CheckThresholds limits)
    {
        var (archive, snapshot, changed) = copies;
        var (archiveAge, snapshotAge) = (state.At - archive?.CreatedAt, state.At - snapshot?.CreatedAt);
        var hasSnapshots = state.Topology.Etcd?.SnapshotDirectory is not null;
        return copies switch
        {
            _ when archive is null => Fail(place, "it has no configuration archive", BackUp),
            { Archive.Status: not (DrConfigurationBackupStatus.Complete or DrConfigurationBackupStatus.Partial) } =>
                Fail(place, archive.Reason!, BackUp),
            _ when ClockSkew.IsInFuture(archive.CreatedAt, state.At) => InFuture(archive.Path, archiveAge, BackUp),
            _ when archiveAge > limits.ConfigurationAge =>
                Fail(place, $"its newest archive is {Ages.Text(archiveAge.Value)} old", BackUp),
            { Snapshot: null } when hasSnapshots => Fail(place, "it has no etcd snapshot", Save),
            { Snapshot.Reason: { } damage } => Fail(place, damage, Save),
            _ when hasSnapshots && ClockSkew.IsInFuture(snapshot?.CreatedAt, state.At) =>
                InFuture(snapshot!.Path, snapshotAge, Save),
            _ when hasSnapshots && snapshotAge > limits.SnapshotAge =>
                Fail(place, $"its newest etcd snapshot is {Ages.Text(snapshotAge.Value)} old", Save),
            { Changed: [_, ..] } =>
                Fail(place, $"it has a different version of {NameList.Of(changed, 5)}", BackUp) with
                {
                    Status = CheckStatus.Warn,
                },
            _ => Verdict.Pass(null, Expected, $"{place}: {UnixPath.Name(archive.Path)}"),
        };

        DrCheck InFuture(string path, TimeSpan? age, string remedy) => Verdict.InFuture(
            null, $"{place}: {UnixPath.Name(path)}", -age!.Value, $"Remove that copy, or wait until then. {remedy}");
    }

    private static DrCheck Fail(string place, string finding, string remedy) =>
        Verdict.Fail(null, Expected, place, $"{place}: {finding}", remedy);

    private static async Task<NewestCopies> ReadAsync(
        DeploymentSession deployment, IRepositoryPlace place, CancellationToken cancellation)
    {
        var (archives, snapshots) = (deployment.Configuration, new SnapshotsInRepository(deployment, place));
        var snapshot = await snapshots.ListAsync(0, cancellation).ConfigureAwait(false) is [var last, ..]
            ? await snapshots.VerifyAsync(last, cancellation).ConfigureAwait(false)
            : null;
        var files = (await place.ListAsync(cancellation).ConfigureAwait(false))
            .Where(file => archives.Names.OwnTimeOf(file.Name) is not null);
        if (StoredBackups.NewestFirst(files, file => archives.Names.OwnTimeOf(file.Name), file => file.Name)
            .FirstOrDefault() is not { } newest)
        {
            return new(null, snapshot, []);
        }

        var archive = await TestConfigurationBackup.RunAsync(archives, place.Name, newest.Path, cancellation)
            .ConfigureAwait(false);
        var (key, beside) = (archives.Key(cancellation)!, TopologyCopy.Beside(newest.Path));
        using var file = await place.OpenAsync(beside, cancellation).ConfigureAwait(false);
        var stored = await TopologyCopy.OpenAsync(file, UnixPath.Name(beside), key, cancellation).ConfigureAwait(false);
        return new(archive, snapshot, [.. TopologyCopy.Read(deployment.Topology.Path, key).NotIn(stored)]);
    }
}
