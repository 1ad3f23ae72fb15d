namespace ZabbixDR.Engine.Nodes.Secrets;

/// <summary>Reads secrets from the vaults of the calling shell. Any thread may call this, several at once.</summary>
public interface ISecretVault
{
    /// <summary>Reads a secret.</summary>
    /// <param name="reference">The name of the secret.</param>
    /// <param name="purpose">The purpose of the secret, for the error.</param>
    /// <exception cref="DrException">The secret cannot be read. The message gives the reason.</exception>
    Secret Read(SecretReference reference, string purpose, CancellationToken cancellation);
}
