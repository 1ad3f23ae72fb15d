namespace ZabbixDR.Engine.Topology;

/// <summary>Creates a topology from the user's answers.</summary>
public static class AnswerDraft
{
    /// <summary>Creates the topology.</summary>
    /// <param name="path">The absolute path of the future file.</param>
    /// <param name="name">The deployment's name.</param>
    /// <param name="access">The access settings.</param>
    /// <param name="postgresVersion">PostgreSQL's major version.</param>
    /// <param name="repositoryPath">
    /// The directory of the pgBackRest repository on the nodes; null for the default.
    /// </param>
    public static TopologyDraft Make(
        string path, string name, AccessSettings access, IReadOnlyList<DrTopologyNode> nodes,
        int postgresVersion, string? repositoryPath)
    {
        bool Any(NodeRole role) => nodes.Any(node => node.Roles.Contains(role));
        var notes = DraftDefaults.Notes();
        notes["etcd"] = "If etcd uses TLS, add caFile, certFile and keyFile."
            + " If it asks for a password, add user, and password as env:NAME, file:PATH or vault:NAME.";
        notes["pgbackrest.repository"] = "For NFS, use type: nfs with server, export and mount."
            + " For a bucket, use type: s3 with endpoint, bucket, region, key and keySecret.";
        notes["pgbackrest.stanza"] =
            "Add cipherPass: env:NAME, file:PATH or vault:NAME, unless the repository has backups without one.";
        var sites = nodes.Select(node => node.Site).Distinct(StringComparer.Ordinal);
        var repository = new RepositorySettings
        {
            Type = RepositoryType.Posix,
            Path = repositoryPath ?? "/var/lib/pgbackrest",
        };
        var topology = new DrTopology
        {
            Name = name,
            Path = path,
            Access = access,
            Sites = [.. sites.Select(site => new DrSite(site, null))],
            Nodes = nodes,
            Postgres = Any(NodeRole.Postgres) ? new PostgresSettings { Version = postgresVersion } : null,
            Patroni = Any(NodeRole.Postgres) ? new PatroniSettings { Scope = DraftDefaults.Cluster } : null,
            Etcd = Any(NodeRole.Etcd) ? new EtcdSettings() : null,
            PgBackRest = Any(NodeRole.Postgres)
                ? new PgBackRestSettings { Stanza = DraftDefaults.Cluster, Repository = repository }
                : null,
        };
        return new TopologyDraft(DraftDefaults.Complete(topology), notes);
    }
}
