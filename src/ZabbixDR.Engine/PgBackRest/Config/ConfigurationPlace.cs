namespace ZabbixDR.Engine.PgBackRest.Config;

/// <summary>The repositories and servers that pgBackRest on one node uses, as its pgbackrest.conf names them.</summary>
/// <param name="Own">The repositories that the node accesses directly.</param>
/// <param name="Hosted">The repositories that it accesses through a repository host.</param>
/// <param name="Servers">The PostgreSQL servers, ordered by number.</param>
internal sealed record ConfigurationPlace(
    IReadOnlyList<RepositorySettings> Own,
    IReadOnlyList<ConfigurationPlace.HostedRepository> Hosted,
    IReadOnlyList<ConfigurationPlace.Server> Servers)
{
    /// <summary>A repository on another node.</summary>
    /// <param name="Host">The repository host.</param>
    /// <param name="User">The user that pgBackRest runs as on that host.</param>
    public sealed record HostedRepository(RepositorySettings Repository, DrTopologyNode Host, string User)
    {
        /// <summary>The name that the node's file has for that host; null for its address.</summary>
        public string? KnownAs { get; init; }

        /// <summary>With TLS, the server's own user counts, and repoN-host-user has no effect.</summary>
        public bool UsesTls { get; init; }
    }

    /// <summary>A PostgreSQL server.</summary>
    /// <param name="Host">The node that it runs on; null for this node.</param>
    /// <param name="User">The user that pgBackRest runs as on that node; null for this node.</param>
    public sealed record Server(DrTopologyNode? Host, string? User, string DataDirectory)
    {
        /// <summary>The name that the node's file has for that host; null for its address.</summary>
        public string? KnownAs { get; init; }

        /// <summary>Its number in the node's file; null for its position.</summary>
        public int? Number { get; init; }
    }
}
