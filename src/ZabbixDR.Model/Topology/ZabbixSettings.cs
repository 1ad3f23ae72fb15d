namespace ZabbixDR;

/// <summary>Zabbix settings.</summary>
public sealed record ZabbixSettings
{
    /// <summary>The systemd unit of the Zabbix server; null for the default of the operating system.</summary>
    public string? ServerUnit { get; init; }

    /// <summary>
    /// The absolute path of the Zabbix server's configuration file on the node; null for the default of the operating
    /// system.
    /// </summary>
    public string? ServerConfigFile { get; init; }

    /// <summary>Whether the scheduled restore drill starts the installed Zabbix server on its copy.</summary>
    public bool StartInDrill { get; init; }

    /// <summary>Where the API token is stored with which frontends are tested; null if there is none.</summary>
    public SecretReference? ApiToken { get; init; }

    /// <summary>The DNS domain.</summary>
    public string? Domain { get; init; }

    /// <summary>The time to live of the frontend's DNS entry.</summary>
    public TimeSpan? DnsTtl { get; init; }

    /// <summary>The file with the certificate of the frontend.</summary>
    public string? TlsCertificate { get; init; }

    /// <summary>The file with the key of the frontend.</summary>
    public string? TlsKey { get; init; }

    /// <summary>The file with the CA certificate of the frontend.</summary>
    public string? TlsCa { get; init; }
}
