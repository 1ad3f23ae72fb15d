namespace ZabbixDR;

/// <summary>Patroni settings for the nodes with role postgres.</summary>
public sealed record PatroniSettings
{
    /// <summary>The name of the cluster in the DCS.</summary>
    public required string Scope { get; init; }

    /// <summary>The prefix of the scope in the DCS.</summary>
    public string Namespace { get; init; } = "/service";

    /// <summary>
    /// The path of Patroni's configuration file on the node; null for the default of the operating system.
    /// </summary>
    public string? ConfigFile { get; init; }

    /// <summary>The systemd unit of Patroni; null for the default of the operating system.</summary>
    public string? Unit { get; init; }

    /// <summary>The port of the REST API.</summary>
    public int RestPort { get; init; } = 8008;

    /// <summary>The route to the REST API.</summary>
    public AccessRoute RestVia { get; init; } = AccessRoute.Ssh;

    /// <summary>
    /// The absolute path of the CA certificate for the REST API; null if it uses no TLS.
    /// </summary>
    public string? RestCaFile { get; init; }

    /// <summary>
    /// True if a server certificate that is itself in <see cref="RestCaFile"/> is accepted, whatever host it names.
    /// </summary>
    public bool RestPinned { get; init; }

    /// <summary>The file of the client certificate for the REST API.</summary>
    public string? RestCertFile { get; init; }

    /// <summary>The file with the key of the client certificate.</summary>
    public string? RestKeyFile { get; init; }

    /// <summary>The user for basic authentication on the REST API; null if it has none.</summary>
    public string? RestUser { get; init; }

    /// <summary>Where the password of this user is stored.</summary>
    public SecretReference? RestPassword { get; init; }
}
