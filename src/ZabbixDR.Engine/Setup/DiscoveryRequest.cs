namespace ZabbixDR.Engine.Setup;

/// <summary>What the user says about a deployment to discover.</summary>
/// <param name="Path">The absolute path of the future topology file.</param>
/// <param name="Address">The address of a node that runs PostgreSQL, or of a single server's Zabbix.</param>
/// <param name="Access">How nodes are reached.</param>
public sealed record DiscoveryRequest(string Path, string Address, AccessSettings Access)
{
    /// <summary>The deployment's name; null to use Patroni's scope, or zabbix.</summary>
    public string? Name { get; init; }

    /// <summary>The port of that node's SSH server; null for the default.</summary>
    public int? SshPort { get; init; }

    /// <summary>The absolute path of the folder with a file for each secret; null for environment variables.</summary>
    public string? SecretDirectory { get; init; }
}
