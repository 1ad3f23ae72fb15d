using System.Collections.Concurrent;

namespace ZabbixDR.Engine.Nodes.Ssh;

/// <summary>
/// Limits the concurrent logins to a jump host. Each node has its own, and sshd drops connections at random while ten
/// have not logged in yet (MaxStartups).
/// </summary>
internal static class JumpHostLogins
{
    public const int MostAtOnce = 8;
    private static readonly ConcurrentDictionary<string, JumpHost> s_hosts = new(StringComparer.Ordinal);

    public static async Task<T> RunAsync<T>(SshTarget jump, Func<Task<T>> login, CancellationToken cancellation)
    {
        var host = s_hosts.GetOrAdd(jump.Title, _ => new JumpHost(new SemaphoreSlim(MostAtOnce)));
        var earlier = host.Silence;
        await host.Turns.WaitAsync(cancellation).ConfigureAwait(false);
        try
        {
            // The logins that have waited share a failure, so that a dead jump host costs one time limit.
            if (host.Silence is { } shared && shared != earlier)
            {
                throw shared.For(jump.Node);
            }

            try
            {
                return await login().ConfigureAwait(false);
            }
            catch (DrException failure) when (failure.MayBeOff)
            {
                host.Silence = failure;
                throw;
            }
        }
        finally
        {
            host.Turns.Release();
        }
    }

    private sealed record JumpHost(SemaphoreSlim Turns)
    {
        public DrException? Silence { get; set; }
    }
}
