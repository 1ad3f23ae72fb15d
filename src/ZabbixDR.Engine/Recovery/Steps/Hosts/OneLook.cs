namespace ZabbixDR.Engine.Recovery.Steps.Hosts;

/// <summary>
/// The parts of a rebuild's plan ask a host the same questions, and each would unpack the archive again. They share one
/// look instead. The deployment's state must be read outside of it, because that may wait for an election in etcd.
/// </summary>
internal static class OneLook
{
    public static async Task<T> PlanAsync<T>(Func<Task<T>> plan)
    {
        var own = new SharedReads();
        await using (own.ConfigureAwait(false))
        {
            return await (SharedReads.Current ?? own).Start(plan).ConfigureAwait(false);
        }
    }
}
