using System.Net;
using System.Text.RegularExpressions;
using ZabbixDR.Engine.Observation;
using ZabbixDR.Engine.PgBackRest.Config;

namespace ZabbixDR.Engine.Checks.Trials;

/// <summary>The PostgreSQL servers in a stanza of pgBackRest.</summary>
internal static partial class PgBackRestServers
{
    /// <summary>
    /// The options of the servers, under names such as pg1-path. pgBackRest ignores them in [global], and still accepts
    /// pg-path and db-path (config/parse.c).
    /// </summary>
    public static Dictionary<string, string> Options(ConfigurationText text, string stanza)
    {
        var options = new Dictionary<string, string>(StringComparer.Ordinal);
        foreach (var (_, name, value) in text.Options.Where(option => option.Section == stanza))
        {
            if (ServerOption().Match(name) is { Success: true } found)
            {
                var number = found.Groups["number"].Value;
                options[$"pg{(number.Length > 0 ? number : "1")}-{found.Groups["name"].Value}"] = value;
            }
        }

        return options;
    }

    /// <summary>The server that a pg-host means; null if no server is known by this name.</summary>
    public static ServerReading? At(DeploymentState state, string host)
    {
        var withoutDomain = IPAddress.TryParse(host, out _) ? host : host.Split('.')[0];
        return state.Servers.FirstOrDefault(server => state.Node(server.Name).IsCalled(host)
                || host.Equals(state.MemberOf(server)?.Host, StringComparison.OrdinalIgnoreCase))
            ?? state.Servers.FirstOrDefault(server => state.Node(server.Name).IsCalled(withoutDomain));
    }

    // db-user is the old name of pg-host-user, not of pg-user.
    [GeneratedRegex("^(?:pg(?<number>[0-9]*)-(?<name>.+)|db(?<number>[0-9]*)-(?<name>host|path|port|socket-path))$")]
    private static partial Regex ServerOption();
}
