using ZabbixDR.Engine.PgBackRest.Repository;

namespace ZabbixDR.Engine.Observation;

/// <summary>Where the repositories stand, and what a loss does to them.</summary>
internal static class RepositoryRules
{
    /// <summary>The repositories of a topology.</summary>
    public static IReadOnlyList<RepositorySettings> In(DrTopology topology) =>
        [.. topology.PgBackRest?.Repositories ?? []];

    /// <summary>The site of a repository's storage, or external; null if it is not known.</summary>
    public static string? SiteOf(DrTopology topology, RepositorySettings repository) =>
        repository.Site ?? HolderOf(topology, repository)?.Site;

    /// <summary>Whether a repository still answers after a loss.</summary>
    /// <param name="isLeft">Whether a node is left.</param>
    /// <param name="lostSite">The site that is lost or cut off; null if only a node is lost.</param>
    public static RepositoryFate FateOf(
        DrTopology topology, RepositorySettings repository, Func<string, bool> isLeft, string? lostSite)
    {
        if (!new[] { repository.Host, HolderOf(topology, repository)?.Name }.OfType<string>().All(isLeft))
        {
            return RepositoryFate.Lost;
        }

        return (lostSite, SiteOf(topology, repository)) switch
        {
            (not null, null) => RepositoryFate.Unknown,
            (not null, var site) when site == lostSite => RepositoryFate.Lost,
            _ => RepositoryFate.Survives,
        };
    }

    /// <summary>The repositories that could not be read.</summary>
    public static IEnumerable<RepositorySettings> Unread(DeploymentState state) =>
        In(state.Topology).Where(one => state.Backups.Value?.Repositories.Contains(one.Number) is not true);

    /// <summary>Some repositories in words.</summary>
    public static string Names(IEnumerable<RepositorySettings> repositories) =>
        $"repository {string.Join(" and ", repositories.Select(one => one.Number))}";

    // The node on whose disks the repository is.
    private static DrTopologyNode? HolderOf(DrTopology topology, RepositorySettings repository) =>
        topology.Nodes.FirstOrDefault(node => repository.Type switch
        {
            RepositoryType.Posix => repository.Site is null && node.Name == repository.Host,
            RepositoryType.Nfs => repository.Server == node.Name || repository.Server == node.Address,
            RepositoryType.S3 =>
                S3Address.Of(repository).Host is var host && (host == node.Name || host == node.Address),
            _ => false,
        });
}

/// <summary>What a loss does to a repository. It is unknown if a site is lost, and the repository has none.</summary>
internal enum RepositoryFate
{
    Survives,
    Lost,
    Unknown,
}
