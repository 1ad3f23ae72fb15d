using ZabbixDR.Engine.Observation.Storage;

namespace ZabbixDR.Engine.Checks.Readiness.Repository;

/// <summary>The backups outlive a single server's host, and the loss with that host has a bound.</summary>
internal sealed class RepositoryLocation : StorageCheck
{
    private const string AddRepository = "Add a repository on NFS, in S3 or on another host to the topology file, "
        + "run Install-PgBackRestConfiguration and Initialize-PgBackRestStanza, and take a full backup.";

    public override string Id => "repository.location";

    public override string Title => "The backups survive the loss of the database host";

    public override string Tries => "Single server: compares the file system and the disks of each repository with "
        + "those of the data directory and of pg_wal. Reads archive_timeout, which bounds the loss.";

    public override string? NotApplicable(DrTopology topology) => Sections.MissingPgBackRest(topology);

    public override StateParts Parts => StateParts.Nodes | StateParts.ServerDetails;

    public override IEnumerable<DrCheck> Evaluate(DeploymentState state, HostStorage facts, CheckThresholds limits)
    {
        var (node, archiver) = (facts.Host.Name, state.Primary?.Facts.Value?.Archiver);
        var actual = string.Join("; ", RepositoryRules.In(state.Topology)
            .Select(one => $"repository {one.Number} is {facts.Describe(facts.PlaceOf(one))}"));
        var lost = $"{actual}, so the loss of {node}";
        return
        [
            (facts.OfRepositories, archiver) switch
            {
                (StoragePlace.DatabaseDisk, _) =>
                    Fail($"{lost} or of that disk loses everything: the database and all backups", AddRepository),
                (StoragePlace.SameHost, _) => Warn(
                    $"{lost} loses everything: the database and all backups", $"{AddRepository} {IfDiskSurvives}"),
                (_, null) => Unexamined.Primary(state, Expected),
                (_, { ArchiveMode: PgArchiveMode.Off } or { IsFailing: true }) => Warn(
                    $"{actual}, but WAL is not archived: the loss of {node} loses {facts.Loss(archiver)}",
                    "See archiver.status."),
                (_, { ArchiveTimeout: { } timeout }) => Verdict.Pass(node, Expected, actual) with
                {
                    Finding = $"{lost} loses only the WAL that is not archived yet: up to {Ages.Text(timeout)} of "
                        + "commits (archive_timeout)",
                },
                _ => Warn(
                    $"{lost} loses the WAL that is not archived yet, and that has no time limit: archive_timeout is 0",
                    LayoutAdvice.SingleServer.SetTimeout),
            },
        ];

        DrCheck Fail(string finding, string remedy) => Verdict.Fail(node, Expected, actual, finding, remedy);

        DrCheck Warn(string finding, string remedy) => Verdict.Warn(node, Expected, actual, finding, remedy);
    }
}
