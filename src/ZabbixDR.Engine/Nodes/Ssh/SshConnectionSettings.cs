using Renci.SshNet;
using ZabbixDR.Engine.Nodes.Secrets;

namespace ZabbixDR.Engine.Nodes.Ssh;

/// <summary>The settings of SSH.NET for a connection.</summary>
internal static class SshConnectionSettings
{
    private static readonly string[] FastCiphersLastFirst = ["aes256-gcm@openssh.com", "aes128-gcm@openssh.com"];

    /// <summary>Creates the settings.</summary>
    /// <param name="target">The host.</param>
    /// <param name="identities">The keys to offer.</param>
    /// <param name="knownHosts">The trusted host keys.</param>
    /// <param name="address">
    /// The address to connect to: the host's own, or the local end of a jump host's forward.
    /// </param>
    /// <param name="port">The port to connect to.</param>
    /// <exception cref="DrException">There is neither a key nor a password.</exception>
    public static ConnectionInfo Make(
        SshTarget target, SshIdentities identities, KnownHosts knownHosts, string address, int port)
    {
        var info = new ConnectionInfo(address, port, target.User, [.. Methods(target, identities)])
        {
            Timeout = target.ConnectTimeout,

            // SSH.NET would ask ten times for a refused channel, at a round trip each. SshTransport does that itself.
            RetryAttempts = 1,

            // How long to wait for the other side when a channel is closed. Ctrl+C takes at least this long.
            ChannelCloseTimeout = TimeSpan.FromMilliseconds(300),
        };

        // These take half the time of the default aes128-ctr for bulk data.
        foreach (var cipher in FastCiphersLastFirst)
        {
            if (info.Encryptions.TryGetValue(cipher, out var implementation))
            {
                info.Encryptions.Remove(cipher);
                info.Encryptions.Insert(0, cipher, implementation);
            }
        }

        PreferKnownKeyTypes(info, knownHosts.KeyTypes(target.KnownAs.Name, target.KnownAs.Port));
        return info;
    }

    private static List<AuthenticationMethod> Methods(SshTarget target, SshIdentities identities)
    {
        var methods = new List<AuthenticationMethod>();
        if (identities.Keys.Count > 0)
        {
            methods.Add(new PrivateKeyAuthenticationMethod(target.User, [.. identities.Keys]));
        }

        if (target.Password is { } password)
        {
            methods.Add(new PasswordAuthenticationMethod(target.User, password.Reveal()));
            methods.Add(KeyboardInteractive(target.User, password));
        }

        return methods.Count > 0 ? methods : throw SshErrors.NothingToLogInWith(target, identities.Problem);
    }

    // PAM asks for the password with one hidden prompt. Other prompts, such as for a one-time code, get no answer.
    private static KeyboardInteractiveAuthenticationMethod KeyboardInteractive(string user, Secret password)
    {
        var method = new KeyboardInteractiveAuthenticationMethod(user);
        method.AuthenticationPrompt += (_, asked) =>
        {
            if (asked.Prompts is [{ IsEchoed: false } only])
            {
                only.Response = password.Reveal();
            }
        };
        return method;
    }

    // Otherwise a host whose RSA key is known could present its Ed25519 key, and its key would look changed.
    private static void PreferKnownKeyTypes(ConnectionInfo info, IReadOnlySet<string> known)
    {
        if (known.Count == 0)
        {
            return;
        }

        foreach (var algorithm in info.HostKeyAlgorithms.Keys.Where(name => !known.Contains(KeyType(name))).ToList())
        {
            info.HostKeyAlgorithms.Remove(algorithm);
        }
    }

    private static string KeyType(string algorithm) =>
        algorithm is "rsa-sha2-256" or "rsa-sha2-512" ? "ssh-rsa" : algorithm;
}
