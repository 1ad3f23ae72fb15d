namespace ZabbixDR;

/// <summary>
/// Settings for the login on nodes. For null values, ssh_config(5) applies for the address of the node, or otherwise
/// the defaults of <c>ssh</c>.
/// </summary>
public sealed record AccessSettings
{
    /// <summary>The value of <see cref="SshConfigFile"/> with which no file is read.</summary>
    public const string NoSshConfig = "none";

    /// <summary>The default of <see cref="ConnectTimeout"/>: 10 seconds.</summary>
    public static TimeSpan DefaultConnectTimeout { get; } = TimeSpan.FromSeconds(10);

    /// <summary>The login user on every node.</summary>
    public string? User { get; init; }

    /// <summary>The absolute path of the private key.</summary>
    public string? IdentityFile { get; init; }

    /// <summary>
    /// Where the passphrase of the private key is stored; null if the key has none, or if an agent has the key.
    /// </summary>
    public SecretReference? IdentityPassphrase { get; init; }

    /// <summary>The absolute path of the file with trusted host keys.</summary>
    public string? KnownHostsFile { get; init; }

    /// <summary>
    /// The absolute path of a file in the format of ssh_config(5), or <c>none</c>; null for <c>~/.ssh/config</c>, if it
    /// exists.
    /// </summary>
    public string? SshConfigFile { get; init; }

    /// <summary>How a command runs as another user.</summary>
    public BecomeMethod BecomeMethod { get; init; } = BecomeMethod.Sudo;

    /// <summary>
    /// Where the password is stored that sudo requires from the login user; null if sudo requires none.
    /// </summary>
    public SecretReference? BecomePassword { get; init; }

    /// <summary>
    /// The maximum time for a node, and for each jump host before it, to accept a connection and log in.
    /// </summary>
    public TimeSpan? ConnectTimeout { get; init; }
}
