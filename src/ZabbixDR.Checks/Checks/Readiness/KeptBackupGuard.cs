using ZabbixDR.Engine.Backups;
using ZabbixDR.Engine.Backups.Keeping;
using ZabbixDR.Engine.Nodes;
using ZabbixDR.Engine.Observation;
using ZabbixDR.Engine.PgBackRest.Config;

namespace ZabbixDR.Engine.Checks.Readiness;

/// <summary>pgBackRest ignores the marks of kept sets, so its own retention must remove no set.</summary>
internal sealed class KeptBackupGuard : Check<KeepingConfigurations>
{
    private const string Expected = "unlimited retention in pgbackrest.conf";

    public override string Id => "backup.keep-guard";

    public override string Title => "pgBackRest cannot delete a kept backup";

    public override string Tries =>
        "If a repository keeps backups, reads its retention in pgbackrest.conf on each node with pgBackRest.";

    public override string? NotApplicable(DrTopology topology) => Sections.MissingPgBackRest(topology);

    public override StateParts Parts => StateParts.Backups;

    public override IEnumerable<DrCheck> Evaluate(
        DeploymentState state, KeepingConfigurations facts, CheckThresholds limits) => facts.Repositories.Count == 0
        ? [Verdict.Skipped(null, "no repository keeps backups")]
        : facts.Nodes.SelectMany(node => node.Value is { } own
            ? facts.Repositories.Select(one => Evaluate(node.Node.Name, own.Text, facts.Stanza, one)).OfType<DrCheck>()
                .DefaultIfEmpty(Verdict.Pass(node.Node.Name, Expected, Expected))
            : [Verdict.Unknown(node.Failure!, Expected)]);

    /// <summary>The fault of one repository in a node's configuration; null if it has none.</summary>
    internal static DrCheck? Evaluate(string node, ConfigurationText text, string stanza, RepositorySettings repository)
    {
        if (RetentionGuard.RemovingIn(text, stanza, repository.Number) is { } retention)
        {
            var found = new UnguardedRepository(node, repository, retention);
            return Verdict.Fail(node, Expected, retention.SetsText, found.Finding, found.Remedy);
        }

        return repository.KeepsBackups || !Retention.In(text, stanza, repository.Number).IsGuard ? null : Verdict.Fail(
            node,
            "keep, weekly, monthly or yearly in the topology",
            "none of them",
            $"repository {repository.Number} is set up to keep backups, but the topology file does not say so, and "
            + "nothing expires",
            "Add keep: true to its retention in the topology file. Or run Install-PgBackRestConfiguration -Merge to "
            + "give the retention back to pgBackRest.");
    }

    protected override async Task<KeepingConfigurations> ReadAsync(
        CheckContext context, DeploymentState state, CancellationToken cancellation)
    {
        var (settings, sets) = (context.Deployment.Topology.PgBackRest!, state.Backups.Value?.Backups ?? []);
        var repositories = settings.Repositories.Where(one => one.KeepsBackups
            || sets.Any(set => set.Repository == one.Number && (set.IsKept || set.IsPastRetention))).ToList();
        var nodes = repositories.Count == 0
            ? []
            : await RetentionGuard.ReadAsync(context.Deployment, cancellation).ConfigureAwait(false);
        return new KeepingConfigurations(settings.Stanza, repositories, nodes);
    }
}

/// <summary>The repositories that keep backups or have kept sets, and the configuration of each node.</summary>
internal sealed record KeepingConfigurations(
    string Stanza, IReadOnlyList<RepositorySettings> Repositories, IReadOnlyList<NodeOutcome<PgBackRestOnNode>> Nodes);
