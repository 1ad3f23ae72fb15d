using ZabbixDR.Engine.Nodes;
using ZabbixDR.Engine.Nodes.Secrets;

namespace ZabbixDR.Sessions;

/// <summary>Converts the login parameters of a user for the engine.</summary>
internal static class Login
{
    /// <summary>The access of the session. Secrets of the topology can be in SecretManagement vaults.</summary>
    /// <param name="credential">User and password, or null.</param>
    /// <param name="acceptNewHostKey">True to record the keys of new hosts.</param>
    /// <param name="command">The command on which the user can allow new hosts.</param>
    public static SessionAccess With(
        PSCredential? credential, bool acceptNewHostKey, string command = "Connect-DrDeployment") => new()
        {
            OpenedBy = command,
            AcceptNewHostKey = acceptNewHostKey,
            User = credential?.UserName,
            Password = credential is null ? null : new Secret(credential.GetNetworkCredential().Password),
            Vault = new SecretManagementVault(),
        };
}
