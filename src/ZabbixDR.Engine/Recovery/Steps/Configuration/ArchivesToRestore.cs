using ZabbixDR.Engine.Configuration.Archive;
using ZabbixDR.Engine.Configuration.Compare;

namespace ZabbixDR.Engine.Recovery.Steps.Configuration;

/// <summary>The archives of a restore. Nodes that were off during some backups come from different ones.</summary>
/// <param name="Nodes">The archived nodes by name.</param>
/// <param name="Observed">The archives, for the plan.</param>
internal sealed record ArchivesToRestore(
    IReadOnlyDictionary<string, ArchivedNode> Nodes, IReadOnlyList<DrObservation> Observed)
{
    /// <summary>The PostgreSQL servers that the archives have and the topology lacks.</summary>
    public IReadOnlyList<string> UnlistedServers { get; init; } = [];

    public IReadOnlyDictionary<ArchiveToRestore, ConfigurationManifest> Manifests { get; init; } =
        new Dictionary<ArchiveToRestore, ConfigurationManifest>();

    /// <summary>Reads all archives completely before anything is restored from them.</summary>
    /// <param name="paths">The path of the archive for each node.</param>
    /// <exception cref="DrException">
    /// <c>ConfigurationNotArchived</c>, and those of <see cref="ArchiveToRestore.CheckAsync"/>.
    /// </exception>
    public static async Task<ArchivesToRestore> CheckAsync(
        DeploymentSession deployment, IReadOnlyDictionary<string, string> paths, CancellationToken cancellation)
    {
        var nodes = new Dictionary<string, ArchivedNode>(StringComparer.Ordinal);
        var observed = new List<DrObservation>();
        var manifests = new Dictionary<ArchiveToRestore, ConfigurationManifest>();
        var servers = new List<string>();
        foreach (var group in paths.GroupBy(one => one.Value, one => one.Key))
        {
            var (archive, manifest) = await ArchiveToRestore.CheckAsync(deployment, group.Key, cancellation)
                .ConfigureAwait(false);
            manifests[archive] = manifest;
            archive.RequireKnownNodes(manifest, group);
            servers.AddRange(
                manifest.Nodes.Where(one => one.Roles.Contains(NodeRole.Postgres)).Select(one => one.Name));
            foreach (var name in group)
            {
                var files = ConfigurationComparison.Find(manifest, archive.Path, deployment.Nodes.Get(name));
                nodes.Add(name, new ArchivedNode(archive, files));
            }

            var only = group.Count() == paths.Count ? "" : $", for {string.Join(", ", group)}";
            var made = string.Create(
                CultureInfo.InvariantCulture, $"made {manifest.CreatedAt.UtcDateTime:yyyy-MM-dd HH:mm:ss} UTC");
            observed.Add(new DrObservation("archive", $"{archive.Path}, {made}{only}"));
            observed.Add(new DrObservation("SHA-256", archive.Sha256));
        }

        return new ArchivesToRestore(nodes, observed)
        {
            Manifests = manifests,
            UnlistedServers = [.. servers.Except(deployment.Topology.Nodes.Select(node => node.Name))],
        };
    }
}
