using ZabbixDR.Engine.Backups;
using ZabbixDR.Engine.Backups.Keeping;
using ZabbixDR.Engine.PgBackRest;

namespace ZabbixDR.Engine.Checks.Readiness.Backups;

/// <summary>No job needs an old kept set, so without this check its loss shows only when somebody needs it.</summary>
internal sealed class KeptBackupsPresent : Check<IReadOnlyList<DrCheck>>
{
    private const string Expected = "no kept backup is lost";

    public override string Id => "backup.kept";

    public override string Title => "Each kept backup still has its files, its WAL and its configuration archive";

    public override string Tries =>
        "Compares the nodes' record of kept sets with the listings of the repositories and of the archives. Decrypts "
        + "the first block of each set's archive on the management host.";

    public override string? NotApplicable(DrTopology topology) => Sections.MissingPgBackRest(topology)
        ?? (topology.PgBackRest!.Repositories.Any(one => one.KeepsBackups) ? null : "no repository keeps backups");

    public override StateParts Parts => StateParts.None;

    public override IEnumerable<DrCheck> Evaluate(
        DeploymentState state, IReadOnlyList<DrCheck> facts, CheckThresholds limits) =>
        facts.DefaultIfEmpty(Verdict.Pass(null, Expected, Expected));

    /// <summary>A row for each repository that could not be read. It names the sets in question.</summary>
    internal static IEnumerable<DrCheck> OfUnread(RepositoriesRead read, IReadOnlyList<PgBackRestBackup> unlisted)
    {
        foreach (var failure in read.Failures)
        {
            var labels = unlisted.Where(set => read.Repositories.All(one => one.Repository != set.Repository)).ToList();
            var sets = labels.Count > 0 ? $" (kept there: {string.Join(", ", labels)})" : "";
            var row = Verdict.Unknown(failure, Expected) with { Finding = failure.Finding + sets };
            yield return PgBackRestErrors.IsOfPassphrase(failure) ? row with { Status = CheckStatus.Fail } : row;
        }
    }

    protected override async Task<IReadOnlyList<DrCheck>> ReadAsync(
        CheckContext context, DeploymentState state, CancellationToken cancellation)
    {
        var deployment = context.Deployment;
        var (record, nodes) = await KeptRecord.ReadAsync(deployment, cancellation).ConfigureAwait(false);
        var read = (await context.WindowsAsync(cancellation).ConfigureAwait(false)).Read;
        var repositories = deployment.Topology.PgBackRest!.Repositories.ToList();

        // The run's listing may be older than the record, and lack a backup that has just ended.
        if (KeptLoss.InRepositories(record, read.Repositories, repositories, context.Now).Any())
        {
            read = await SharedReads.Anew(
                () => ReadRepositories.RunAsync(deployment, null, context.Thresholds.TimeLimit, cancellation))
                .ConfigureAwait(false);
        }

        var (losses, failures) = await KeptLoss.FindAsync(deployment, record, read.Repositories, cancellation)
            .ConfigureAwait(false);
        return
        [
            .. losses.Select(loss => Verdict.Fail(
                null, Expected, $"{loss.Set.Label} is lost", loss.Finding, $"{loss.Cure} To accept the loss, run "
                    + $"Unprotect-PgBackRestBackup {loss.Set.Label} -Repository {loss.Set.Repository} -AcceptLoss.")),
            .. OfUnread(read, [.. KeptLoss.Unlisted(record, [], repositories, context.Now)]),
            .. failures.Concat(nodes.Select(node => node.Failure).OfType<DrException>())
                .Select(failure => Verdict.Unknown(failure, Expected)),
        ];
    }
}
