using ZabbixDR.Engine.Deployment;
using ZabbixDR.Engine.Etcd;
using ZabbixDR.Engine.Patroni;

namespace ZabbixDR.Engine.Recovery.EtcdRestore;

/// <summary>The other Patroni clusters that use this etcd. A restore sets their keys back too.</summary>
internal static class OtherClusters
{
    private static readonly TimeSpan s_limit = TimeSpan.FromSeconds(3);

    /// <summary>What happens to those in the snapshot and in etcd; null if there are none.</summary>
    public static async Task<string?> LossAsync(
        DeploymentSession deployment, EtcdSnapshotCheck snapshot, CancellationToken cancellation)
    {
        // The etcd that is restored often does not answer. Then only the snapshot tells.
        using var deadline = new Observation.Deadline(s_limit, cancellation);
        var live = await deadline.AskAsync(null, "Listing Patroni's clusters", async stop =>
        {
            var member = await deployment.Etcd.FindHealthyAsync("Listing etcd's keys", stop).ConfigureAwait(false);
            return await deployment.Etcd.WithAsync(member, etcd => EtcdKeys.AllAsync(etcd, stop), stop)
                .ConfigureAwait(false);
        }).ConfigureAwait(false);
        var own = deployment.Topology.Patroni is { } settings ? DcsKeys.Folder(settings) : null;
        return Loss(own, snapshot.Patroni.Select(scope => scope.Path), live.Value ?? []);
    }

    /// <summary>The loss, from the folders of the snapshot's clusters and the keys in etcd.</summary>
    internal static string? Loss(string? own, IEnumerable<string> inSnapshot, IEnumerable<string> keys)
    {
        const string Mark = "/initialize";
        var live = keys.Where(key => key.EndsWith(Mark, StringComparison.Ordinal)).Select(key => key[..^Mark.Length]);
        var others = inSnapshot.Union(live).Where(folder => folder != own).Order(StringComparer.Ordinal).ToList();
        return others.Count == 0
            ? null
            : $"the present keys of the other Patroni clusters in this etcd ({SafeText.Of(string.Join(", ", others))})."
                + " A primary that finds an old leader key demotes itself. Pause those clusters and stop their Patroni"
                + " first; afterwards delete their leader and sync keys, and start Patroni on each primary first";
    }
}
