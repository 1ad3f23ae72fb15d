namespace ZabbixDR.Engine.Checks.Readiness.Repository;

/// <summary>Some backups outlive the loss of any one site.</summary>
internal sealed class RepositorySites : StateCheck
{
    private const string Expected = "an external repository, or one at each of two sites";

    public override string Id => "repository.site";

    public override string Title => "The backups survive the loss of a site";

    public override string Tries => "Reads the site of each repository in the topology file. No host can confirm it.";

    public override string? NotApplicable(DrTopology topology) => Sections.MissingPgBackRest(topology);

    public override StateParts Parts => StateParts.None;

    public override IEnumerable<DrCheck> Evaluate(DeploymentState state, CheckThresholds limits) =>
        [Evaluate(state.Topology)];

    internal static DrCheck Evaluate(DrTopology topology)
    {
        var bySite = RepositoryRules.In(topology).ToLookup(one => RepositoryRules.SiteOf(topology, one));
        var actual = string.Join("; ", bySite.Select(at => $"{RepositoryRules.Names(at)}: {at.Key ?? "not known"}"));
        var known = bySite.Select(at => at.Key).OfType<string>().ToList();
        if (known.Count > 1 || known.Contains(RepositorySettings.External))
        {
            return Verdict.Pass(null, Expected, actual);
        }

        return bySite.Contains(null)
            ? Verdict.Warn(
                null,
                Expected,
                actual,
                $"the topology does not say where {RepositoryRules.Names(bySite[null])} is located",
                $"Add site to the repository in the topology file: a site's name, or {RepositorySettings.External}.")
            : Verdict.Warn(
                null,
                Expected,
                actual,
                $"the loss of site {known[0]} also loses all backups",
                "Add a repository elsewhere to pgbackrest.repositories, and run Install-PgBackRestConfiguration.");
    }
}
