namespace ZabbixDR.Engine.Deployment;

/// <summary>
/// Where pgBackRest works on a repository. If the topology names a host for it, backups and expiry run there:
/// pgBackRest 2.45 refuses them elsewhere. Verification runs there too, since it reads everything, and the PostgreSQL
/// nodes reach the repository through that host. Without a host, each of them reaches the repository itself.
/// </summary>
internal static class RepositoryHost
{
    /// <summary>Gives the topology's repository with a number.</summary>
    /// <exception cref="DrException"><c>RepositoryUnknown</c>.</exception>
    public static RepositorySettings Demand(DrTopology topology, int number) =>
        topology.PgBackRest!.Repositories.FirstOrDefault(repository => repository.Number == number)
        ?? throw RepositoryUnknown(topology, number);

    /// <summary>The host of a repository; null where it has none.</summary>
    public static INode? Of(DeploymentSession deployment, RepositorySettings repository) =>
        repository.Host is { } host ? deployment.Nodes.Get(host) : null;

    /// <summary>
    /// The host of a repository, or of the first one where no number is given; null where the repository has no host or
    /// is not in the topology.
    /// </summary>
    public static INode? Of(DeploymentSession deployment, int? number)
    {
        var settings = deployment.Topology.PgBackRest!;
        var wanted = number ?? settings.Repository.Number;
        return settings.Repositories.FirstOrDefault(one => one.Number == wanted) is { } repository
            ? Of(deployment, repository)
            : null;
    }

    /// <summary>
    /// Whether pgBackRest works on a node: it has a PostgreSQL server, or it is the host of a repository.
    /// </summary>
    public static bool Works(DrTopology topology, DrTopologyNode node) =>
        node.Roles.Contains(NodeRole.Postgres) || IsHost(topology, node);

    /// <summary>Whether a node is the host of a repository.</summary>
    public static bool IsHost(DrTopology topology, DrTopologyNode node) =>
        topology.PgBackRest?.Repositories.Any(repository => repository.Host == node.Name) == true;

    /// <summary>
    /// The nodes on which pgBackRest works, repository hosts first: the configuration of the others depends on theirs.
    /// </summary>
    public static IReadOnlyList<INode> AllWithPgBackRest(DeploymentSession deployment)
    {
        var topology = deployment.Topology;
        return
        [
            .. deployment.Nodes.All.Where(node => Works(topology, node.Definition))
                .OrderBy(node => !IsHost(topology, node.Definition)),
        ];
    }

    /// <summary>The repositories that a node reaches itself.</summary>
    public static IReadOnlyList<RepositorySettings> ReachedBy(DrTopology topology, DrTopologyNode node)
    {
        var hasServer = node.Roles.Contains(NodeRole.Postgres);
        return
        [
            .. (topology.PgBackRest?.Repositories ?? [])
                .Where(repository => repository.Host is { } host ? host == node.Name : hasServer),
        ];
    }

    /// <error>The topology has no repository with this number.</error>
    private static DrException RepositoryUnknown(DrTopology topology, int number)
    {
        var numbers = topology.PgBackRest!.Repositories.Select(repository => repository.Number);
        return DrException.Of(
            DrErrorKind.InvalidInput,
            null,
            $"Looking for repository {number}",
            $"{topology.Path} has only repository {string.Join(" and ", numbers)}",
            "Name one of these, or add it to pgbackrest.repositories and run Install-PgBackRestConfiguration.")
            .Advising(RepairCmdlets.InstallConfiguration);
    }
}
