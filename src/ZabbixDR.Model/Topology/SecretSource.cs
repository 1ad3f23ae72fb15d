namespace ZabbixDR;

/// <summary>The kind of location where a secret is stored.</summary>
public enum SecretSource
{
    /// <summary>An environment variable of the process.</summary>
    Env,

    /// <summary>The first line of a file that only its owner can read.</summary>
    File,

    /// <summary>An entry in a vault of Microsoft.PowerShell.SecretManagement.</summary>
    Vault,
}
