using System.Security.Cryptography;
using Renci.SshNet;
using ZabbixDR.Engine.Nodes.Secrets;

namespace ZabbixDR.Engine.Nodes.Ssh;

/// <summary>The decrypted keys of a session. Decrypting one can take seconds, and each login needs it.</summary>
internal sealed class DecryptedKeys
{
    private readonly Dictionary<string, PrivateKeyFile> _keys = new(StringComparer.Ordinal);
    private readonly HashSet<string> _refused = new(StringComparer.Ordinal);

    /// <summary>The key; null if the passphrase is wrong. A changed file or passphrase is tried anew.</summary>
    public PrivateKeyFile? Open(byte[] content, Func<Secret> readPassphrase)
    {
        var name = Convert.ToHexString(SHA256.HashData(content));
        lock (_keys)
        {
            if (_keys.TryGetValue(name, out var known))
            {
                return known;
            }

            var passphrase = readPassphrase().Reveal();
            var attempt = Convert.ToHexString(HMACSHA256.HashData(content, Encoding.UTF8.GetBytes(passphrase)));
            try
            {
                return _refused.Contains(attempt) ? null : _keys[name] = new(new MemoryStream(content), passphrase);
            }
            catch (Exception error) when (error is not OutOfMemoryException)
            {
                _refused.Add(attempt);
                return null;
            }
        }
    }
}
