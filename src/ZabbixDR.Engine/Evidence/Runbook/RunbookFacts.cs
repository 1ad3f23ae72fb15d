using ZabbixDR.Engine.Deployment;
using ZabbixDR.Engine.Etcd.Config;
using ZabbixDR.Engine.Nodes;
using ZabbixDR.Engine.Nodes.Probes;
using ZabbixDR.Engine.Topology;

namespace ZabbixDR.Engine.Evidence.Runbook;

/// <summary>
/// What somebody without the module must know: the units and paths of each node, and how to call the tools there.
/// </summary>
/// <param name="Topology">The topology.</param>
/// <param name="Paths">The paths and units of each node that answers.</param>
/// <param name="Etcd">The settings of an etcd member; null if none could be read.</param>
internal sealed record RunbookFacts(
    DrTopology Topology, IReadOnlyDictionary<string, NodePaths> Paths, EtcdMemberConfig? Etcd)
{
    /// <summary>Asks all nodes. A node that does not answer has no paths.</summary>
    public static async Task<RunbookFacts> ReadAsync(DeploymentSession deployment, CancellationToken cancellation)
    {
        var paths = new Dictionary<string, NodePaths>(StringComparer.Ordinal);
        EtcdMemberConfig? etcd = null;
        var asked = deployment.Nodes.All.ForEachAsync(
            NodePlatform.ReadAsync, NodeFanOut.DefaultThrottleLimit, cancellation);
        await foreach (var outcome in asked.ConfigureAwait(false))
        {
            if (outcome.Value is not { } layout)
            {
                continue;
            }

            var found = new NodePaths(deployment.Topology, layout);
            paths[outcome.Node.Name] = found;
            if (etcd is null && outcome.Node.Definition.Roles.Contains(NodeRole.Etcd))
            {
                var reading = () => EtcdMemberConfig.ReadAsync(outcome.Node, found.EtcdUnit, cancellation);
                etcd = (await DrException.TryAsync(reading).ConfigureAwait(false)).Value;
            }
        }

        return new RunbookFacts(deployment.Topology, paths, etcd);
    }

    /// <summary>The words of the texts, by name.</summary>
    public IReadOnlyDictionary<string, string> Words => new Dictionary<string, string>
    {
        ["servers"] = Names(Topology.NodesWith(NodeRole.Postgres)),
        ["members"] = Names(Topology.NodesWith(NodeRole.Etcd)),
        ["zabbix"] = Names(Topology.NodesWith(NodeRole.ZabbixServer)),
        ["patronictl"] = $"patronictl -c {Of(NodeRole.Postgres, paths => paths.PatroniConfigFile)}",
        ["patroni-unit"] = Of(NodeRole.Postgres, paths => paths.PatroniUnit),
        ["zabbix-unit"] = Of(NodeRole.ZabbixServer, paths => paths.ZabbixServerUnit),
        ["pg-bin"] = Of(NodeRole.Postgres, paths => paths.PostgresBinDirectory),
        ["pg-data"] = Of(NodeRole.Postgres, paths => paths.PostgresDataDirectory),
        ["psql"] = Topology.Postgres is { } postgres
            ? $"psql -h {postgres.SocketDirectory} -p {postgres.Port} -d {postgres.Database}"
            : "psql",
        ["pgbackrest"] = $"pgbackrest --stanza={Topology.PgBackRest?.Stanza}",
        ["etcdctl-settings"] = string.Join('\n', EtcdctlSettings().Select(setting => $"export ETCDCTL_{setting}")),
        ["repositories"] = string.Join("; ", Topology.PgBackRest?.Repositories.Select(Describe) ?? []),
        ["archives"] = DescribeArchives(),
        ["unseal"] = Topology.Configuration?.Key is { } key ? Unseal(key) : "It is not encrypted.",
    };

    /// <summary>A repository of backups, in words.</summary>
    public static string Describe(RepositorySettings repository)
    {
        var place = repository.Type switch
        {
            RepositoryType.S3 => $"bucket {repository.Bucket} at {repository.Endpoint}, {repository.Path}",
            RepositoryType.Nfs => $"{repository.Server}:{repository.Export}, mounted at {repository.Mount}",
            _ => repository.Path,
        };
        return repository.Host is { } host ? $"{place} on {host}" : place;
    }

    /// <summary>Nodes and their addresses.</summary>
    public static string Names(IEnumerable<DrTopologyNode> nodes) =>
        string.Join(", ", nodes.Select(node => $"{node.Name} ({node.Address})"));

    // Where no node with the role has answered, the defaults of Debian's packages stand.
    private string Of(NodeRole role, Func<NodePaths, string?> path)
    {
        var known = Topology.NodesWith(role).Select(node => Paths.GetValueOrDefault(node.Name)).OfType<NodePaths>();
        return path(known.FirstOrDefault() ?? new NodePaths(Topology, PlatformLayout.Debian)) ?? "";
    }

    private string DescribeArchives()
    {
        if (Topology.Configuration is not { } settings)
        {
            return "the topology names no directory for them";
        }

        var here = $"{settings.Directory} on the host with the module";
        return settings.Copies.Count == 0
            ? here
            : $"{here}, or {settings.NodeDirectory} on {string.Join(", ", settings.Copies)}";
    }

    private static string Unseal(SecretReference key) =>
        $"It is encrypted with the key `{key}`. With the key in the variable KEY: "
        + "`tail -n +2 FILE | openssl enc -d -aes-256-cbc -pbkdf2 -iter 10000 -md sha256 -pass env:KEY >ARCHIVE`.";

    // Without a password, etcdctl asks for it.
    private IEnumerable<string> EtcdctlSettings()
    {
        if (Topology.Etcd is not { } settings)
        {
            yield break;
        }

        var scheme = (settings.CaFile ?? Etcd?.Certificates.CertFile) is null ? "http" : "https";
        var members = Topology.NodesWith(NodeRole.Etcd)
            .Select(node => $"{scheme}://{node.Address}:{settings.ClientPort}");
        yield return $"ENDPOINTS={string.Join(',', members)}";
        (string Name, string? Value)[] others =
        [
            ("CACERT", Etcd?.Certificates.CaFile),
            ("CERT", Etcd?.Certificates.CertFile),
            ("KEY", Etcd?.Certificates.KeyFile),
            ("USER", settings.User),
        ];
        foreach (var (name, value) in others.Where(setting => setting.Value is not null))
        {
            yield return $"{name}={value}";
        }
    }
}
