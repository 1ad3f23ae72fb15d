using ZabbixDR.Engine.Nodes.Secrets;

namespace ZabbixDR.Engine.Nodes;

/// <summary>A session's additions to the access settings of the topology.</summary>
public sealed class SessionAccess
{
    /// <summary>The command on which the user can allow new hosts, for messages.</summary>
    public string OpenedBy { get; init; } = "Connect-DrDeployment";

    /// <summary>Whether to record the key of an unknown host instead of refusing the connection.</summary>
    public bool AcceptNewHostKey { get; init; }

    /// <summary>The login user; null for the one in the topology.</summary>
    public string? User { get; init; }

    /// <summary>The login user's password, tried after all keys; null if there is none.</summary>
    public Secret? Password { get; init; }

    /// <summary>Reads secrets with <c>vault:</c>; null if there is no vault.</summary>
    public ISecretVault? Vault { get; init; }

    /// <summary>Warnings for the user.</summary>
    public SessionNotices Notices { get; } = new();

    /// <summary>Reads the secrets that the topology refers to.</summary>
    public SecretReader Secrets => new(Vault);

    internal Ssh.DecryptedKeys Keys { get; } = new();
}
