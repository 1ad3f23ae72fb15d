using ZabbixDR.Engine.Backups.Keeping;
using ZabbixDR.Engine.PgBackRest.Config;
using ZabbixDR.Engine.PgBackRest.Keeping;

namespace ZabbixDR.Engine.Checks.Readiness.Backups;

/// <summary>pgBackRest ignores the marks of kept sets, so its own retention must remove no set.</summary>
internal sealed class KeptBackupGuard : Check<KeepingConfigurations>
{
    private const string Expected = "unlimited retention in pgbackrest.conf";

    public override string Id => "backup.keep-guard";

    public override string Title => "pgBackRest cannot delete a kept backup";

    public override string Tries =>
        "For a repository with kept backups, reads its retention in pgbackrest.conf and /etc/environment on each node.";

    public override string? NotApplicable(DrTopology topology) => Sections.MissingPgBackRest(topology);

    public override StateParts Parts => StateParts.Backups;

    public override IEnumerable<DrCheck> Evaluate(
        DeploymentState state, KeepingConfigurations facts, CheckThresholds limits) => facts.Repositories.Count == 0
        ? [Verdict.Skipped(null, "no repository keeps backups")]
        : facts.Nodes.SelectMany(node => facts.Repositories.Select(one => Evaluate(node, one)).OfType<DrCheck>()
                .DefaultIfEmpty(Verdict.Pass(node.Node, Expected, Expected)))
            .Concat(facts.Failures.Select(failure => Verdict.Unknown(failure, Expected)));

    /// <summary>The fault of one repository on a node; null if it has none.</summary>
    internal static DrCheck? Evaluate(NodeRetention node, RepositorySettings repository)
    {
        if (node.FaultOf(repository) is { } found)
        {
            return Verdict.Fail(node.Node, Expected, found.Setting, found.Finding, found.Remedy);
        }

        var isGuarded = Retention.In(node.Text, node.Stanza, repository.Number).IsGuard;
        return repository.KeepsBackups || !isGuarded ? null : Verdict.Fail(
            node.Node,
            "keep, weekly, monthly or yearly in the topology",
            "none of them",
            $"repository {repository.Number} is set up to keep backups, but the topology file does not say so, and "
            + "nothing expires",
            "Add keep: true to its retention in the topology file. Or run Install-PgBackRestConfiguration -Merge to "
                + "let pgBackRest manage the retention again.");
    }

    protected override async Task<KeepingConfigurations> ReadAsync(
        CheckContext context, DeploymentState state, CancellationToken cancellation)
    {
        var (settings, sets) = (context.Deployment.Topology.PgBackRest!, state.Backups.Value?.Backups ?? []);
        var repositories = settings.Repositories.Where(one => one.KeepsBackups
            || sets.Any(set => set.Repository == one.Number && (set.IsKept || set.IsPastRetention))
            || RetentionRecord.In(sets, one.Number).Count > 0).ToList();
        if (repositories.Count == 0)
        {
            return new KeepingConfigurations([], [], []);
        }

        var (nodes, failures) = await RetentionGuard.ReadAsync(context.Deployment, cancellation).ConfigureAwait(false);
        return new KeepingConfigurations(repositories, nodes, failures);
    }
}

/// <summary>The repositories that keep backups or have kept sets, and the settings of each node.</summary>
internal sealed record KeepingConfigurations(
    IReadOnlyList<RepositorySettings> Repositories,
    IReadOnlyList<NodeRetention> Nodes,
    IReadOnlyList<DrException> Failures);
