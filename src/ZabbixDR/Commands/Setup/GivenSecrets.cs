using System.Collections;
using System.Net;
using System.Security;
using System.Text.RegularExpressions;
using ZabbixDR.Engine.Nodes;
using ZabbixDR.Engine.Nodes.Secrets;

namespace ZabbixDR.Commands.Setup;

/// <summary>Reads secrets in parameters: a text, a SecureString, or a place as in the topology file.</summary>
internal sealed partial class GivenSecrets(SessionAccess session, Func<string, string> resolve)
{
    public Secret Read(object? given, string purpose, CancellationToken stop)
    {
        var value = given is PSObject wrapped ? wrapped.BaseObject : given;
        var reference = SecretPlace.Parse($"{value}", resolve);
        return value switch
        {
            _ when reference is not null => session.Secrets.Read(reference, purpose, stop),
            SecureString secure => new(new NetworkCredential("", secure).Password),
            bool flag => new(flag ? "y" : "n"),
            _ => new($"{value}"),
        };
    }

    /// <summary>pgBackRest's options for a repository, without <c>repoN-</c>.</summary>
    public Dictionary<string, Secret> OfRepository(
        string path, Hashtable given, DateTimeOffset? time, CancellationToken stop)
    {
        var options = new Dictionary<string, Secret>(StringComparer.Ordinal);
        foreach (DictionaryEntry option in given)
        {
            var name = Prefix().Replace($"{option.Key}".ToLowerInvariant(), "");
            options[name] = Read(option.Value, name, stop);
        }

        options["path"] = new(path);
        if (time is not null)
        {
            options["target-time"] = new($"{time:u}".Replace("Z", "+00", StringComparison.Ordinal));
        }

        return options;
    }

    [GeneratedRegex("^repo[0-9]*-")]
    private static partial Regex Prefix();
}
