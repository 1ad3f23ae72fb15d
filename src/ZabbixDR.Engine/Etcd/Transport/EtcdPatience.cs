namespace ZabbixDR.Engine.Etcd.Transport;

/// <summary>Repeats calls that etcd refuses only temporarily.</summary>
internal static class EtcdPatience
{
    // etcd accepts no change of its members until all voters have been connected for five seconds (server.go,
    // HealthInterval). The limit allows for a few members that have just started. It does not depend on the data.
    private static readonly TimeSpan s_settling = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan s_interval = TimeSpan.FromSeconds(1);

    /// <summary>Repeats a change of the members while etcd reports an unhealthy cluster.</summary>
    /// <exception cref="DrException"><c>EtcdMembersUnsettled</c>, after 30 s; those of the change.</exception>
    public static Task WhileUnsettledAsync(Func<Task> change, CancellationToken cancellation) =>
        WhileAsync(nameof(EtcdErrors.EtcdMembersUnsettled), s_settling, change, () => Task.CompletedTask, cancellation);

    /// <summary>Repeats the promotion of a learner while it has not caught up.</summary>
    /// <param name="limit">The longest wait. The time needed grows with the data that the learner receives.</param>
    /// <param name="wait">The work before each further attempt.</param>
    /// <exception cref="DrException"><c>EtcdLearnerBehind</c>, after the limit; those of the promotion.</exception>
    public static Task WhileBehindAsync(
        TimeSpan limit, Func<Task> promotion, Func<Task> wait, CancellationToken cancellation) =>
        WhileAsync(nameof(EtcdErrors.EtcdLearnerBehind), limit, promotion, wait, cancellation);

    private static async Task WhileAsync(
        string refusal, TimeSpan limit, Func<Task> change, Func<Task> wait, CancellationToken cancellation)
    {
        var clock = ElapsedTimer.StartNew();
        await Poll.UpTo(s_interval).UntilAsync(TryAsync, cancellation).ConfigureAwait(false);

        async Task<bool> TryAsync()
        {
            try
            {
                await change().ConfigureAwait(false);
                return true;
            }
            catch (DrException failure) when (failure.Id == refusal && clock.Elapsed < limit)
            {
                await wait().ConfigureAwait(false);
                return false;
            }
        }
    }
}
