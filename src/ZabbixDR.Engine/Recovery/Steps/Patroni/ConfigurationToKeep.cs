using System.Text.Json.Nodes;
using Etcdserverpb;
using Google.Protobuf;
using ZabbixDR.Engine.Etcd;
using ZabbixDR.Engine.Patroni;
using ZabbixDR.Engine.Patroni.Config;

namespace ZabbixDR.Engine.Recovery.Steps.Patroni;

/// <summary>Patroni's dynamic configuration, which must survive the recovery.</summary>
/// <param name="Source">Where it was found.</param>
/// <param name="Json">The configuration, normalized.</param>
internal sealed record ConfigurationToKeep(string Source, string Json)
{
    /// <summary>The digest, which plans and journals hold instead of the configuration itself.</summary>
    public string Digest => DynamicConfiguration.Digest(Json);

    /// <summary>Whether Patroni is paused. A paused Patroni promotes no server.</summary>
    public bool IsPaused =>
        JsonNode.Parse(Json)?["pause"] is JsonValue pause && pause.TryGetValue<bool>(out var isPaused) && isPaused;

    /// <summary>
    /// Finds the configuration. First choice: etcd, if a member is healthy. Second: the copy that the next primary
    /// wrote last (patroni/config.py, patroni.dynamic.json). Last: the snapshot, which is older.
    /// </summary>
    /// <param name="healthy">A healthy etcd member; null if there is none.</param>
    /// <param name="first">The server that will be the primary.</param>
    /// <param name="snapshot">Reads the snapshot, and is called only if needed; null if there is no snapshot.</param>
    /// <returns>The configuration; null if no source has it.</returns>
    public static async Task<ConfigurationToKeep?> FindAsync(
        DeploymentSession deployment,
        string? healthy,
        INode first,
        Func<Task<EtcdSnapshotCheck>>? snapshot,
        CancellationToken cancellation)
    {
        if (healthy is not null
            && await InEtcdAsync(deployment, healthy, cancellation).ConfigureAwait(false) is { } live)
        {
            return live;
        }

        var paths = await deployment.SettingsOf(first, cancellation).PathsAsync().ConfigureAwait(false);
        var file = $"{paths.PostgresDataDirectory}/patroni.dynamic.json";

        // Read as the owner of the data directory: the owner may have replaced the file by a link to somebody else's.
        var owner = deployment.Topology.Postgres!.User;
        var text = await NodeFiles.ReadTextAsync(first, file, cancellation, owner).ConfigureAwait(false);
        if (Of($"{file} on {first.Name}", text) is { } written)
        {
            return written;
        }

        if (snapshot is null)
        {
            return null;
        }

        var folder = DcsKeys.Folder(deployment.Patroni.Settings);
        var content = await snapshot().ConfigureAwait(false);
        return Of("the snapshot", content.Patroni.FirstOrDefault(scope => scope.Path == folder)?.Configuration);
    }

    public static async Task<ConfigurationToKeep?> InEtcdAsync(
        DeploymentSession deployment, string member, CancellationToken cancellation) =>
        Of($"{Key(deployment)} in etcd", await ReadAsync(deployment, member, cancellation).ConfigureAwait(false));

    /// <summary>The configuration's key in etcd.</summary>
    public static string Key(DeploymentSession deployment) =>
        $"{DcsKeys.Folder(deployment.Patroni.Settings)}/config";

    /// <summary>Reads the configuration from etcd; null if the key does not exist.</summary>
    public static Task<string?> ReadAsync(
        DeploymentSession deployment, string member, CancellationToken cancellation) => deployment.Etcd.WithAsync(
        member, etcd => EtcdKeys.ReadAsync(etcd, Key(deployment), linearizable: true, cancellation), cancellation);

    public static Task WriteAsync(
        DeploymentSession deployment, string member, string json, CancellationToken cancellation)
    {
        var key = Key(deployment);
        var put = new PutRequest { Key = ByteString.CopyFromUtf8(key), Value = ByteString.CopyFromUtf8(json) };
        return deployment.Etcd.WithAsync(
            member,
            etcd => etcd.KeysAsync($"Writing {key}", (keys, options) => keys.PutAsync(put, options), cancellation),
            cancellation);
    }

    private static ConfigurationToKeep? Of(string source, string? json) =>
        json is not null && DynamicConfiguration.Normalize(json) is { } normal
            ? new ConfigurationToKeep(source, normal)
            : null;
}
