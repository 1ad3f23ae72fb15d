using System.Net;
using ZabbixDR.Engine.Observation;
using ZabbixDR.Engine.PgBackRest.Config;

namespace ZabbixDR.Engine.Checks.Trials;

/// <summary>The PostgreSQL servers in a stanza of pgBackRest.</summary>
internal static class PgBackRestServers
{
    /// <summary>The options of the servers, such as pg1-path. pgBackRest ignores them in [global].</summary>
    public static Dictionary<string, string> Options(ConfigurationText text, string stanza) => text.Options
        .Where(option => option.Section == stanza && option.Name.StartsWith("pg", StringComparison.Ordinal))
        .GroupBy(option => option.Name, option => option.Value)
        .ToDictionary(same => same.Key, same => same.Last(), StringComparer.Ordinal);

    /// <summary>The server that a pg-host means; null if no server is known by this name.</summary>
    public static ServerReading? At(DeploymentState state, string host)
    {
        var withoutDomain = IPAddress.TryParse(host, out _) ? host : host.Split('.')[0];
        return state.Servers.FirstOrDefault(server => state.Node(server.Name).IsCalled(host)
                || host.Equals(state.MemberOf(server)?.Host, StringComparison.OrdinalIgnoreCase))
            ?? state.Servers.FirstOrDefault(server => state.Node(server.Name).IsCalled(withoutDomain));
    }
}
