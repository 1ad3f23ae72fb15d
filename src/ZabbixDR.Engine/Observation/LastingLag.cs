using ZabbixDR.Engine.Patroni.Promotion;

namespace ZabbixDR.Engine.Observation;

/// <summary>
/// A switch of the WAL segment, as at the end of each backup, moves the primary ahead by up to a segment at once. A
/// state that is read in this moment would call a healthy standby unfit. So a verdict counts only a lag that lasts.
/// </summary>
internal static class LastingLag
{
    private static readonly Poll s_catchUp = Poll.Every(TimeSpan.FromSeconds(0.5)).For(TimeSpan.FromSeconds(3));

    /// <summary>Reads the state again for a short time, while a streaming standby lags too far.</summary>
    public static async Task<DeploymentState> ConfirmAsync(
        DeploymentState state, Func<Task<DeploymentState>> read, CancellationToken cancellation)
    {
        // The checks of one run share Patroni's first answer, in which the standby would never catch up.
        var readAnew = () => SharedReads.Anew(read);
        return Lags(state)
            ? await s_catchUp.UntilAsync(readAnew, now => !Lags(now), cancellation).ConfigureAwait(false)
            : state;
    }

    private static bool Lags(DeploymentState state)
    {
        if (!state.WasRead(StateParts.PatroniCluster | StateParts.Etcd) || state.Patroni is not { } cluster)
        {
            return false;
        }

        // One is enough: in synchronous mode, Patroni may promote no other.
        return cluster.Members.Any(one => one.State == PatroniState.Streaming
            && PromotionRules.LagOf(one, state.Keys) > cluster.MaximumLagOnFailover);
    }
}
