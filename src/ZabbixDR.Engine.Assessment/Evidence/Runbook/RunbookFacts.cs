using ZabbixDR.Engine.Configuration.Archive;

namespace ZabbixDR.Engine.Evidence.Runbook;

/// <summary>A deployment, as far as the runbook needs it. Nothing of it changes with a failover or a backup.</summary>
/// <param name="Hosts">Its hosts, in its order.</param>
internal sealed record RunbookFacts(DrTopology Topology, IReadOnlyList<RunbookHost> Hosts)
{
    /// <summary>Asks all nodes.</summary>
    public static async Task<RunbookFacts> ReadAsync(DeploymentSession deployment, CancellationToken cancellation)
    {
        var topology = deployment.Topology;
        var hosts = new Dictionary<string, RunbookHost>(StringComparer.Ordinal);
        var asked = deployment.Nodes.All.ForEachAsync(
            (node, stop) => RunbookHost.ReadAsync(topology, node, stop), NodeFanOut.DefaultThrottleLimit, cancellation);
        await foreach (var (node, host, failure) in asked.ConfigureAwait(false))
        {
            var (archived, unread) = await DrException.TryAsync(() => ReadArchivedAsync(node)).ConfigureAwait(false);
            var known = host ?? new RunbookHost(node.Definition, null) { Failure = failure?.Message };
            hosts[node.Name] = known with { Archived = archived, ArchiveFailure = unread?.Message };
        }

        return new RunbookFacts(topology, [.. topology.Nodes.Select(node => hosts[node.Name])]);

        async Task<ManifestNode?> ReadArchivedAsync(INode node)
        {
            var archives = deployment.Configuration;
            var newest = await archives.FindNewestAsync([node], cancellation).ConfigureAwait(false);
            return (await archives.ReadManifestAsync(newest[0].Path, cancellation).ConfigureAwait(false))
                .Find(node.Name);
        }
    }

    /// <summary>Where the configuration archives are, in words.</summary>
    public string Archives => Topology.Configuration switch
    {
        null => "the topology names no directory for them",
        { Copies.Count: 0 } settings => $"{settings.Directory} on the management host",
        var settings => $"{settings.Directory} on the management host, "
            + $"or {settings.NodeDirectory} on {string.Join(", ", settings.Copies)}",
    };

    /// <summary>Where a repository is, in words.</summary>
    public static string Describe(RepositorySettings repository)
    {
        var place = repository.Type switch
        {
            RepositoryType.S3 => $"bucket {repository.Bucket} at {repository.Endpoint}, {repository.Path}",
            RepositoryType.Nfs => $"{repository.Server}:{repository.Export}, mounted at {repository.Mount}",
            var type when !type.IsFileSystem() =>
                $"{repository.Path} in the {type.OptionValue()} storage that pgbackrest.conf names",
            _ => repository.Path,
        };
        return repository.Host is { } host ? $"{place} on {host}" : place;
    }
}
