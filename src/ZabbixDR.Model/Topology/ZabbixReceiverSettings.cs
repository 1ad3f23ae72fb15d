namespace ZabbixDR;

/// <summary>The host in Zabbix that receives the results of the checks, and the route to the Zabbix servers.</summary>
public sealed record ZabbixReceiverSettings
{
    /// <summary>The name of the host; null for <c>ZabbixDR</c> and the name of the deployment.</summary>
    public string? Host { get; init; }

    /// <summary>The host group in which the host is created.</summary>
    public string Group { get; init; } = "ZabbixDR";

    /// <summary>The route to the Zabbix servers.</summary>
    public AccessRoute Via { get; init; } = AccessRoute.Ssh;

    /// <summary>ListenPort of the Zabbix servers.</summary>
    public int Port { get; init; } = 10051;

    /// <summary>The identity of the pre-shared key; null without one.</summary>
    public string? PskIdentity { get; init; }

    /// <summary>Where the pre-shared key is stored, in hexadecimal digits; null without one.</summary>
    public SecretReference? Psk { get; init; }

    /// <summary>The file with the CA that signed the certificates of the servers; null without certificates.</summary>
    public string? CaFile { get; init; }

    /// <summary>The file with the client certificate; null without certificates.</summary>
    public string? CertFile { get; init; }

    /// <summary>The file with the key of the client certificate; null without certificates.</summary>
    public string? KeyFile { get; init; }
}
