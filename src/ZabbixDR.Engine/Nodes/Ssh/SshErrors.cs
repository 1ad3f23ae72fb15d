using System.Net.Sockets;
using System.Security.Cryptography;
using Renci.SshNet.Common;
using ZabbixDR.Engine.Nodes.Processes;

namespace ZabbixDR.Engine.Nodes.Ssh;

/// <summary>Errors of connections to a node.</summary>
internal static class SshErrors
{
    /// <summary>The refusal of a host key; null if the key is trusted.</summary>
    public static DrException? IfDistrusted(SshTarget target, KnownHosts knownHosts, string keyType, byte[] key)
    {
        var verdict = knownHosts.Judge(target.KnownAs.Name, target.KnownAs.Port, key);
        var host = target.IsJump ? $"the jump host {target.Address}" : "it";
        var shown = $"{host} presented the {keyType} key {Fingerprint(key)}";
        var line = $"{verdict.File}:{verdict.Line}";
        return verdict.Trust switch
        {
            HostKeyTrust.Trusted => null,
            HostKeyTrust.Unknown =>
                HostKeyUnknown(target, $"{shown}, but {Files(knownHosts)} has no key for {target.KnownAs.Name}"),
            HostKeyTrust.Changed => HostKeyChanged(target, $"{shown}, but {line} has another key"),
            HostKeyTrust.CertificateOnly => HostKeyCertificateUnsupported(
                target, $"{shown}, but {line} has only a CA for it. Certificates are not supported"),
            _ => HostKeyRevoked(target, $"{shown}, but {line} revokes this key"),
        };
    }

    /// <summary>The fingerprint of a key, as ssh-keygen prints it.</summary>
    public static string Fingerprint(byte[] key) =>
        $"SHA256:{Convert.ToBase64String(SHA256.HashData(key)).TrimEnd('=')}";

    /// <summary>True if no file has a key for the host.</summary>
    public static bool IsHostKeyUnknown(DrException? refusal) => refusal?.Id == nameof(HostKeyUnknown);

    /// <summary>True if the host accepted no key and no password.</summary>
    public static bool IsLoginRefused(DrException error) => error.Id == nameof(LoginRefused);

    /// <summary>Converts an exception of SSH.NET while connecting.</summary>
    /// <param name="target">The host.</param>
    /// <param name="error">The exception.</param>
    /// <param name="missed">Why a key was not offered; null if all keys were offered.</param>
    public static DrException From(SshTarget target, Exception error, Exception? missed = null) => error switch
    {
        DrException known => known,
        SshAgentException => AgentRefused(target, error),
        SshAuthenticationException => LoginRefused(target, error, missed),
        OperationCanceledException or SshOperationTimeoutException => NodeTimedOut(target, error),
        SocketException { SocketErrorCode: SocketError.TimedOut } => NodeTimedOut(target, error),
        _ => NodeUnreachable(target, error),
    };

    /// <summary>The error if there is neither a key nor a password.</summary>
    public static DrException NothingToLogInWith(SshTarget target, Exception? problem) => problem switch
    {
        null => IdentityMissing(target),
        DrException known => known.Node is null ? known.At(target.Node) : known,
        _ => IdentityUnusable(target, problem),
    };

    /// <error>Users other than its owner can read or write the private SSH key.</error>
    public static DrException IdentityExposed(SshTarget target, string file) => DrException.Of(
        DrErrorKind.Precondition,
        null,
        $"Reading the private key {file}",
        PrivateFile.Finding,
        PrivateFile.Remedy(file))
        .For(target.Node);

    /// <error>The private SSH key is encrypted, and no passphrase is known.</error>
    public static DrException IdentityLocked(SshTarget target, string file) => DrException.Of(
        DrErrorKind.Authentication,
        null,
        $"Reading the private key {file}",
        "it is encrypted, and no passphrase is known",
        "Set access.identityPassphrase in the topology file to the location of the passphrase"
            + " (env:NAME, file:PATH or vault:NAME), or add the key to ssh-agent.")
        .For(target.Node);

    /// <error>The passphrase of the private SSH key is wrong.</error>
    // Without the inner exception: a decoder's message about wrongly decrypted bytes does not help.
    public static DrException IdentityPassphraseWrong(
        SshTarget target, string file, SecretReference passphrase) => DrException.Of(
        DrErrorKind.Authentication,
        null,
        $"Reading the private key {file}",
        $"the passphrase from {passphrase} is wrong",
        "Correct the passphrase there, or set access.identityPassphrase in the topology file to another location."
            + " You can test a passphrase with ssh-keygen -y -f.")
        .For(target.Node);

    /// <error>A new host key could not be written to the known_hosts file.</error>
    public static DrException HostKeyNotRecorded(SshTarget target, string file, Exception cause) => DrException.Of(
        DrErrorKind.Permission,
        target.Node,
        $"Recording the new host key of {target.Title}",
        $"{file} on the management host: {cause.Message}",
        "Make that file writable, or set access.knownHostsFile in the topology file to another one. No login was made.",
        cause);

    /// <error>The login shell on the node ended before the command began.</error>
    public static DrException LoginShellEnded(SshTarget target, ProcessEnd end, string printed)
    {
        var reason = end.Signal is null ? $"ended with exit code {end.ExitCode}" : $"was killed by signal {end.Signal}";
        return DrException.Of(
            DrErrorKind.Authentication,
            target.Node,
            $"Starting a command as {target.User}",
            $"the login shell {reason} before the command began{Printed(printed)}",
            $"{target.User} must be able to run commands over SSH. Check its shell (getent passwd {target.User})"
                + " and the shell's startup files, such as .bashrc or .cshrc.");
    }

    /// <error>The login shell on the node did not start the command in time.</error>
    public static DrException LoginShellHangs(
        SshTarget target, TimeSpan limit, string printed, Exception cause) => DrException.Of(
        DrErrorKind.Timeout,
        target.Node,
        $"Starting a command as {target.User}",
        $"the login succeeded, but the login shell did not start the command within {limit.TotalSeconds:0} s"
            + Printed(printed),
        "Check on the host what the login is waiting for: a hung home directory, a name service,"
            + " a line in .bashrc or .cshrc that reads input, or a lack of memory.",
        cause);

    private static string Printed(string text) =>
        LoginText.FirstLines(text) is { Length: > 0 } said ? $"; it printed: {said}" : "";

    /// <error>There is neither a private key nor a password for the SSH login.</error>
    private static DrException IdentityMissing(SshTarget target) => DrException.Of(
        DrErrorKind.Authentication,
        target.Node,
        $"Logging in as {target.User} at {target.Title}",
        "there is neither a private key, in a file or in an agent, nor a password",
        "Set access.identityFile in the topology file or IdentityFile in ssh_config, add a key to ssh-agent,"
            + " or connect with Connect-DrDeployment -Credential.");

    /// <error>The private SSH key cannot be read.</error>
    private static DrException IdentityUnusable(SshTarget target, Exception cause) => DrException.Of(
        DrErrorKind.Authentication,
        null,
        $"Reading the private key {Keys(target)}",
        cause.Message,
        "Set access.identityFile in the topology file or IdentityFile in ssh_config to a readable OpenSSH or PEM key,"
            + " or add a key to ssh-agent.",
        cause)
        .For(target.Node);

    /// <error>The SSH agent did not sign the login.</error>
    private static DrException AgentRefused(SshTarget target, Exception cause) => DrException.Of(
        DrErrorKind.Authentication,
        target.Node,
        $"Logging in as {target.User} at {target.Title} with a key of the agent",
        cause.Message,
        "Run ssh-add -l to see whether the agent is locked. It may also be waiting for a confirmation.",
        cause);

    /// <error>The host key of the node is not in any known_hosts file.</error>
    private static DrException HostKeyUnknown(SshTarget target, string shown) => DrException.Of(
        DrErrorKind.Authentication,
        target.Node,
        "Verifying the host key",
        shown,
        "Compare the fingerprint with the one on the host (ssh-keygen -lf /etc/ssh/ssh_host_ed25519_key.pub)."
            + $" Then add the key to that file, or run {target.Session.OpenedBy} with -AcceptNewHostKey.");

    /// <error>known_hosts has only a CA for the node. Host certificates are not supported.</error>
    private static DrException HostKeyCertificateUnsupported(SshTarget target, string shown) => DrException.Of(
        DrErrorKind.Authentication,
        target.Node,
        "Verifying the host key",
        shown,
        "Compare the fingerprint with the one on the host (ssh-keygen -lf /etc/ssh/ssh_host_ed25519_key.pub)."
            + " Then add the key itself to that file.");

    /// <error>The host key of the node differs from the one in known_hosts.</error>
    private static DrException HostKeyChanged(SshTarget target, string shown) => DrException.Of(
        DrErrorKind.Authentication,
        target.Node,
        "Verifying the host key",
        shown,
        "Either the host was reinstalled, or another machine answers at its address."
            + " Find out which before you change that line.");

    /// <error>The host key of the node is revoked in known_hosts.</error>
    private static DrException HostKeyRevoked(SshTarget target, string shown) => DrException.Of(
        DrErrorKind.Authentication,
        target.Node,
        "Verifying the host key",
        shown,
        "Do not use this host until it has a new key.");

    /// <error>The node refused the SSH login.</error>
    private static DrException LoginRefused(SshTarget target, Exception cause, Exception? missed)
    {
        var place = target.IsJump ? $" at {target.Title}" : "";
        var skipped = missed is null or FileNotFoundException or DirectoryNotFoundException
            ? ""
            : $" A key was not tried: {missed.Message.TrimEnd('.')}";
        var password = target.Password is null
            ? ""
            : ", or that the password is correct and the server accepts passwords";
        return DrException.Of(
            DrErrorKind.Authentication,
            target.Node,
            $"Logging in as {target.User}{place} with {Credentials(target)}",
            cause.Message + skipped,
            UserCertificate.FilesOf(target).FirstOrDefault() is { } certificate
                ? $"Check with ssh-keygen -Lf {ShellQuoting.Quote([certificate])} whether it is still valid, and has "
                  + $"the principal {target.User}. The host must trust its CA, or have the key in authorized_keys."
                : $"Check that the public key is in {target.User}'s authorized_keys there{password}. "
                  + "The topology file sets the user and the key in access.user and access.identityFile.",
            cause);
    }

    /// <error>The node's SSH server did not answer in time.</error>
    private static DrException NodeTimedOut(SshTarget target, Exception cause) => DrException.Of(
        DrErrorKind.Timeout,
        target.IsJump ? null : target.Node,
        $"Connecting to {target.Title}",
        $"no answer within {target.ConnectTimeout.TotalSeconds:0.#} s",
        "Check that the host is up, that the network is not dropping packets, and that the SSH server is not hung.",
        cause).For(target.Node).CausedBy(new ErrorCause.NoSshLogin(IsSilent: !target.IsJump));

    /// <error>The connection to the node's SSH server failed.</error>
    private static DrException NodeUnreachable(SshTarget target, Exception cause) => DrException.Of(
        DrErrorKind.Unreachable,
        target.IsJump ? null : target.Node,
        $"Connecting to {target.Title}",
        IsNameUnresolved(cause) ? $"its name cannot be resolved ({cause.Message.TrimEnd('.')})" : cause.Message,
        cause switch
        {
            SshConnectionException or SocketException { SocketErrorCode: SocketError.ConnectionReset } =>
                "See the SSH server's log. After several refused logins, sshd may block this address"
                    + " for up to ten minutes (PerSourcePenalties).",
            _ when IsNameUnresolved(cause) =>
                "Check the name and this machine's DNS servers, or add the name to its hosts file.",
            _ => "Check that the host is up and that its SSH server is listening on that port.",
        },
        cause).For(target.Node).CausedBy(new ErrorCause.NoSshLogin(IsSilent: !target.IsJump));

    // A DNS server may be lost with its site. .NET then says only "Resource temporarily unavailable" (EAI_AGAIN).
    private static bool IsNameUnresolved(Exception cause) => cause is SocketException
    {
        SocketErrorCode: SocketError.HostNotFound or SocketError.TryAgain or SocketError.NoData,
    };

    private static string Credentials(SshTarget target)
    {
        IEnumerable<string> all =
        [
            .. UserCertificate.FilesOf(target),
            .. target.IdentityFiles,
            .. target.Agent is null ? [] : new[] { "the agent" },
            .. target.Password is null ? [] : new[] { "a password" },
        ];
        return string.Join(", ", all);
    }

    private static string Keys(SshTarget target) => string.Join(", ", target.IdentityFiles);

    private static string Files(KnownHosts knownHosts) =>
        knownHosts.Files.Count > 0 ? string.Join(", ", knownHosts.Files) : "no known_hosts file";
}
