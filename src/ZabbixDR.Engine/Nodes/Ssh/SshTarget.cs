using ZabbixDR.Engine.Nodes.Secrets;

namespace ZabbixDR.Engine.Nodes.Ssh;

/// <summary>The settings for a login on a host.</summary>
/// <param name="Node">The node to which the connection leads.</param>
/// <param name="Address">The host's own name or address.</param>
/// <param name="Port">The port of its SSH server.</param>
/// <param name="User">The login user.</param>
/// <param name="IdentityFiles">The private keys, in the order of their use.</param>
/// <param name="KnownHostsFiles">The files of trusted host keys.</param>
/// <param name="ConnectTimeout">The time limit for the connection and the login on this host.</param>
internal sealed record SshTarget(
    string Node,
    string Address,
    int Port,
    string User,
    IReadOnlyList<string> IdentityFiles,
    IReadOnlyList<string> KnownHostsFiles,
    TimeSpan ConnectTimeout)
{
    /// <summary>The session's access settings.</summary>
    public SessionAccess Session { get; init; } = new();

    /// <summary>The place of the passphrase of the private keys; null if they have none.</summary>
    public SecretReference? Passphrase { get; init; }

    /// <summary>The agent's socket or pipe; null for no agent.</summary>
    public string? Agent { get; init; }

    /// <summary>Whether to offer an agent's key only if a key file names it.</summary>
    public bool IdentitiesOnly { get; init; }

    public IReadOnlyList<string> CertificateFiles { get; init; } = [];

    /// <summary>The password; null if there is none for this user.</summary>
    public Secret? Password => User == Session.User ? Session.Password : null;

    /// <summary>The host's name in the files of trusted host keys, if it is not the address.</summary>
    public string? HostKeyAlias { get; init; }

    /// <summary>The jump host; null for a direct connection.</summary>
    public SshTarget? Through { get; init; }

    /// <summary>True if this host is a jump host itself.</summary>
    public bool IsJump { get; init; }

    /// <summary>The host's name and port in the files of trusted host keys. An alias has no port there.</summary>
    public (string Name, int Port) KnownAs => HostKeyAlias is { } alias ? (alias, 22) : (Address, Port);

    /// <summary>The host's name for messages.</summary>
    public string Title => $"{(IsJump ? "the jump host " : "")}{Address} port {Port}{Via}";

    /// <summary>The jump hosts in their order, and this host last.</summary>
    public IReadOnlyList<SshTarget> Hops => [.. Through?.Hops ?? [], this];

    private string Via => Through is null ? "" : $" through {Through.Address}";

    /// <summary>Is called when its SSH server answers a new connection, long before the login ends.</summary>
    public Action? Greeted { get; init; }
}
