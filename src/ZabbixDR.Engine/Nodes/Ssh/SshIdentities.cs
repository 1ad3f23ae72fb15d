using Renci.SshNet;

namespace ZabbixDR.Engine.Nodes.Ssh;

/// <summary>
/// The keys to offer to a host, in ssh's order (OpenSSH sshconnect2.c, pubkey_prepare): first the agent's keys that a
/// key file names, then the agent's other keys unless IdentitiesOnly is set, then the key files whose key the agent
/// does not have. Certificates from files come before all keys.
/// </summary>
internal sealed class SshIdentities
{
    private SshIdentities(IReadOnlyList<IPrivateKeySource> keys, Exception? problem) =>
        (Keys, Problem) = (keys, problem);

    public IReadOnlyList<IPrivateKeySource> Keys { get; }

    /// <summary>Why a key is missing; null if none is.</summary>
    public Exception? Problem { get; }

    /// <summary>Reads the keys from the agent, and then the other keys from files.</summary>
    public static async Task<SshIdentities> OfAsync(SshTarget target, CancellationToken cancellation)
    {
        var (agent, problem) = await AskAgentAsync(target, cancellation).ConfigureAwait(false);
        var named = target.IdentityFiles.Select(SshKeyFile.PublicHalf).ToList();
        var keys = new List<IPrivateKeySource>(agent.Where(key => named.Exists(half => Same(half, key))));
        if (!target.IdentitiesOnly)
        {
            keys.AddRange(agent.Where(key => !named.Exists(half => Same(half, key))));
        }

        for (var at = 0; at < named.Count; at++)
        {
            var half = named[at];
            if (!agent.Any(key => Same(half, key))
                && Read(target, target.IdentityFiles[at], ref problem, cancellation) is { } key)
            {
                keys.Add(key);
            }
        }

        foreach (var file in keys.Count == 0 ? [] : UserCertificate.FilesOf(target).Reverse())
        {
            try
            {
                keys.Insert(0, UserCertificate.Load(file, keys));
            }
            catch (Exception error) when (error is FormatException or IOException or UnauthorizedAccessException)
            {
                problem = problem as DrException ?? error;
            }
        }

        return new SshIdentities(keys, problem);
    }

    private static bool Same(byte[]? publicHalf, SshAgentKey key) =>
        publicHalf is not null && key.PublicKey.AsSpan().SequenceEqual(publicHalf);

    // A missing agent is no error yet: the key files may be enough.
    private static async Task<(IReadOnlyList<SshAgentKey> Keys, Exception? Problem)> AskAgentAsync(
        SshTarget target, CancellationToken cancellation)
    {
        try
        {
            var agent = target.Agent is null ? null : new SshAgent(target.Agent, target.ConnectTimeout);
            return (agent is null ? [] : await agent.KeysAsync(cancellation).ConfigureAwait(false), null);
        }
        catch (SshAgentException error)
        {
            return ([], error);
        }
    }

    // One readable key is enough: of ssh's default files, most do not exist.
    private static PrivateKeyFile? Read(
        SshTarget target, string file, ref Exception? problem, CancellationToken cancellation)
    {
        try
        {
            return SshKeyFile.Load(file, target, cancellation);
        }
        catch (Exception error) when (error is not OperationCanceledException)
        {
            // An unreadable key explains more than a missing one.
            problem = problem is null or FileNotFoundException or DirectoryNotFoundException ? error : problem;
            return null;
        }
    }
}
