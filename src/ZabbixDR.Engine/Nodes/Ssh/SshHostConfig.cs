namespace ZabbixDR.Engine.Nodes.Ssh;

/// <summary>The settings for one host, from ssh_config(5) or from a source that precedes it; null if not set.</summary>
internal sealed record SshHostConfig
{
    /// <summary>The real name or address, with expanded tokens.</summary>
    public string? HostName { get; init; }

    /// <summary>The login user.</summary>
    public string? User { get; init; }

    /// <summary>The port of the SSH server.</summary>
    public int? Port { get; init; }

    /// <summary>The private keys, in the order of their use. <c>none</c> counts as a missing file.</summary>
    public IReadOnlyList<SshConfigValue> IdentityFiles { get; init; } = [];

    public IReadOnlyList<SshConfigValue> CertificateFiles { get; init; } = [];

    /// <summary>Whether to offer an agent's key only if a key file names it.</summary>
    public bool? IdentitiesOnly { get; init; }

    /// <summary>The agent: its socket, the name of a variable, or <c>none</c>.</summary>
    public SshConfigValue? IdentityAgent { get; init; }

    /// <summary>The jump hosts in their order, separated by commas; or <c>none</c>.</summary>
    public SshConfigValue? ProxyJump { get; init; }

    /// <summary>The files of trusted host keys; <c>none</c> for no file.</summary>
    public IReadOnlyList<SshConfigValue>? KnownHostsFiles { get; init; }

    /// <summary>The host's name in the files of trusted host keys.</summary>
    public string? HostKeyAlias { get; init; }

    /// <summary>The time limit for connecting.</summary>
    public TimeSpan? ConnectTimeout { get; init; }
}
