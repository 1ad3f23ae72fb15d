using System.Management.Automation;
using System.Net;
using System.Security;
using ZabbixDR.Engine.Nodes;
using ZabbixDR.Engine.Nodes.Secrets;

namespace ZabbixDR.Commands.Setup;

/// <summary>A secret in a parameter: its text, a SecureString, or a place as in the topology file.</summary>
internal static class GivenSecret
{
    public static Secret Read(
        SessionAccess session, Func<string, string> resolve, object? given, string purpose, CancellationToken stop)
    {
        var value = given is PSObject wrapped ? wrapped.BaseObject : given;
        SecretReference? reference = $"{value}".Split(':', 2) switch
        {
            ["file", var path] => new(SecretSource.File, resolve(path)),
            ["env", var name] => new(SecretSource.Env, name),
            ["vault", var name] => new(SecretSource.Vault, name),
            _ => null,
        };
        return value switch
        {
            _ when reference is not null => session.Secrets.Read(reference, purpose, stop),
            SecureString secure => new(new NetworkCredential("", secure).Password),
            bool flag => new(flag ? "y" : "n"),
            _ => new($"{value}"),
        };
    }
}
