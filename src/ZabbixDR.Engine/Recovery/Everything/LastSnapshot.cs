using System.Text.Json.Nodes;
using ZabbixDR.Engine.Etcd.Snapshots;
using ZabbixDR.Engine.Patroni;
using ZabbixDR.Engine.Patroni.Config;
using ZabbixDR.Engine.Recovery.Steps.Patroni;

namespace ZabbixDR.Engine.Recovery.Everything;

/// <summary>The newest valid snapshot on this machine that is of the database to restore.</summary>
/// <param name="CreatedAt">When it was taken.</param>
/// <param name="Content">What it holds.</param>
/// <param name="Settings">Patroni's dynamic configuration in it.</param>
internal sealed record LastSnapshot(DateTimeOffset CreatedAt, EtcdSnapshotCheck Content, ConfigurationToKeep Settings)
{
    /// <summary>Finds it; null if there is none. Files that cannot be read are passed over.</summary>
    /// <exception cref="DrException">The directory of the snapshots exists, and cannot be listed.</exception>
    public static async Task<LastSnapshot?> FindAsync(
        DeploymentSession deployment, PgBackRestBackup set, DateTimeOffset? before, CancellationToken cancellation)
    {
        if (deployment.Topology.Etcd?.SnapshotDirectory is not { } directory || !Directory.Exists(directory))
        {
            return null;
        }

        var folder = DcsKeys.Folder(deployment.Patroni.Settings);
        var members = deployment.Nodes.With(NodeRole.Etcd).Select(node => node.Name).ToList();
        foreach (var file in SnapshotsHere.List(directory, members).Where(file => !(file.CreatedAt > before)))
        {
            var (content, _) = await DrException.TryAsync(() => SnapshotFile.CheckAsync(file.Path, cancellation))
                .ConfigureAwait(false);
            if (content is { Status: EtcdSnapshotStatus.Valid }
                && content.Patroni.Any(scope => scope.Path == folder && scope.SystemIdentifier == set.SystemIdentifier)
                && SettingsIn(content, folder) is { } settings)
            {
                return new LastSnapshot(file.CreatedAt, content, settings);
            }
        }

        return null;
    }

    /// <summary>Patroni's configuration in a snapshot, without a pause: a paused Patroni starts no server.</summary>
    public static ConfigurationToKeep? SettingsIn(EtcdSnapshotCheck content, string folder)
    {
        var json = content.Patroni.FirstOrDefault(scope => scope.Path == folder)?.Configuration;
        if (DynamicConfiguration.Normalize(json ?? "") is not { } normal)
        {
            return null;
        }

        var settings = JsonNode.Parse(normal)!.AsObject();
        settings.Remove("pause");
        return new ConfigurationToKeep(content.Path, DynamicConfiguration.Normalize(settings.ToJsonString())!);
    }
}
