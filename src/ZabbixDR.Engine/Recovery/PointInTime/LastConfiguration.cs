using System.Text.Json.Nodes;
using ZabbixDR.Engine.Patroni.Config;
using ZabbixDR.Engine.Recovery.Steps.Patroni;

namespace ZabbixDR.Engine.Recovery.PointInTime;

/// <summary>Finds Patroni's dynamic configuration, also after patronictl remove has deleted it in etcd.</summary>
internal static class LastConfiguration
{
    /// <summary>Stands for one that is lost. Patroni then publishes the restored copy (patroni/ha.py).</summary>
    public static ConfigurationToKeep OfBackup { get; } = new("patroni.dynamic.json of the backup set", "{}");

    /// <summary>That of etcd, or else the copy of the first server that has one; null if none has.</summary>
    public static async Task<ConfigurationToKeep?> FindAsync(
        DeploymentSession deployment, string member, IEnumerable<INode> servers, CancellationToken cancellation)
    {
        if (await ConfigurationToKeep.InEtcdAsync(deployment, member, cancellation).ConfigureAwait(false) is { } live)
        {
            return live;
        }

        foreach (var server in servers)
        {
            var copy = await ConfigurationToKeep.FindAsync(deployment, null, server, null, cancellation)
                .ConfigureAwait(false);
            if (copy is not null)
            {
                return copy.IsPaused ? Resumed(copy) : copy;
            }
        }

        return null;
    }

    // A paused Patroni promotes no server, and nobody can resume a cluster that was removed. So the pause is dropped.
    private static ConfigurationToKeep Resumed(ConfigurationToKeep copy)
    {
        var settings = JsonNode.Parse(copy.Json)!.AsObject();
        settings.Remove("pause");
        return new($"{copy.Source}, without its pause", DynamicConfiguration.Normalize(settings.ToJsonString())!);
    }
}
