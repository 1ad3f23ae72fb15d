namespace ZabbixDR.Engine.Checks.Readiness.Repository;

/// <summary>A stanza on each server is not one repository: a standby must see what the primary stores.</summary>
internal sealed class RepositoryShared : Check<IReadOnlyList<RepositoryView>>
{
    private const string Expected = "the same content on each server";

    private const string Remedy = "The repository must be shared storage (NFS or S3), or be on a repository host. "
        + "Describe it in the topology file, run Install-PgBackRestConfiguration and Initialize-PgBackRestStanza, "
        + "and take a full backup.";

    public override string Id => "repository.shared";

    public override string Title => "All database servers use the same repositories";

    public override string Tries =>
        "Compares the sets and the newest WAL that pgbackrest info shows on each server, and the file system of "
        + "each repository's directory.";

    public override string? NotApplicable(DrTopology topology) => Sections.MissingPgBackRest(topology)
        ?? (topology.NodesWith(NodeRole.Postgres).Count() > 1 ? null : "there is only one database server");

    public override StateParts Parts => StateParts.None;

    public override IEnumerable<DrCheck> Evaluate(
        DeploymentState state, IReadOnlyList<RepositoryView> facts, CheckThresholds limits) =>
        RepositoryRules.In(state.Topology).SelectMany(repository => OfRepository(facts, repository.Number));

    protected override Task<IReadOnlyList<RepositoryView>> ReadAsync(
        CheckContext context, DeploymentState state, CancellationToken cancellation) =>
        context.RepositoryViewsAsync(cancellation);

    private static IEnumerable<DrCheck> OfRepository(IReadOnlyList<RepositoryView> views, int number)
    {
        var name = $"repository {number}";
        var unknown = views.Select(view => Unknown(view, number)).OfType<DrCheck>();
        if (RepositorySharing.Difference(views, number) is not { } difference)
        {
            var servers = string.Join(", ", views.Select(view => view.Node));
            return unknown.DefaultIfEmpty(Verdict.Pass(null, Expected, $"{name} is the same on {servers}"));
        }

        var finding =
            $"{name} is not shared: {difference}. If the server that holds the backups is lost, so are the backups";
        return unknown.Prepend(Verdict.Fail(null, Expected, $"{name} differs", finding, Remedy));
    }

    private static DrCheck? Unknown(RepositoryView view, int number)
    {
        var failure = view.Content.Unknown ?? view.Later.Unknown
            ?? (RepositorySharing.HasContent(view, number) ? null : view.Directories.GetValueOrDefault(number).Unknown);
        var isUnread = !view.HasRead(number) || view.Later.Value?.Repositories.Contains(number) is false;
        if (failure is not null && (!isUnread || view.Content.Value is null))
        {
            return Verdict.Unknown(failure, Expected) with { Node = view.Node };
        }

        var finding = $"it cannot read the stanza in repository {number}";
        return isUnread ? Verdict.Unknown(view.Node, finding, "See stanza.status.") with { Expected = Expected } : null;
    }
}
