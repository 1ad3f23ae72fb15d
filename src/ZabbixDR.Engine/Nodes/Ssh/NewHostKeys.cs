namespace ZabbixDR.Engine.Nodes.Ssh;

/// <summary>
/// Records the keys of unknown hosts if the session asked for it (trust on first use). A changed key or a revoked key
/// is still refused.
/// </summary>
internal static class NewHostKeys
{
    // Several nodes may reach a jump host with a new key at once. The first one records it, and the others find it. One
    // lock for all files is enough, since a line is written only once for each new host.
    private static readonly object s_recording = new();

    /// <summary>
    /// Checks a host's key, and records a new one if that is allowed. Returns null if the key is trusted.
    /// </summary>
    public static DrException? Refusal(SshTarget target, KnownHosts knownHosts, byte[] key)
    {
        var refusal = SshErrors.IfDistrusted(target, knownHosts, TypeOf(key), key);
        var mayRecord = target is { Session.AcceptNewHostKey: true, KnownHostsFiles.Count: > 0 };
        return mayRecord && SshErrors.IsHostKeyUnknown(refusal) ? Record(target, key) : refusal;
    }

    private static DrException? Record(SshTarget target, byte[] key)
    {
        lock (s_recording)
        {
            var refusal = SshErrors.IfDistrusted(target, KnownHosts.Load(target.KnownHostsFiles), TypeOf(key), key);
            if (!SshErrors.IsHostKeyUnknown(refusal))
            {
                return refusal;
            }

            var file = target.KnownHostsFiles[0];
            try
            {
                var name = KnownHosts.Load(file).NameFor(target.KnownAs.Name, target.KnownAs.Port);
                AppendedLine.Write(file, $"{name} {TypeOf(key)} {Convert.ToBase64String(key)}");
            }
            catch (Exception error) when (FileErrors.Knows(error))
            {
                return SshErrors.HostKeyNotRecorded(target, file, error);
            }

            target.Session.Notices.Add(
                $"{target.Node}: the {TypeOf(key)} key {SshErrors.Fingerprint(key)} of {target.Title} was new."
                + $" It was added to {file} and is trusted from now on.");
            return null;
        }
    }

    // RFC 4253, 6.6: a key begins with its type. The negotiated algorithm may have another name (rsa-sha2-512).
    private static string TypeOf(byte[] key) => Encoding.ASCII.GetString(new SshReader(key).String());
}
