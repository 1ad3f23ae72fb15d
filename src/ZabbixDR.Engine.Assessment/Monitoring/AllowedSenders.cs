using System.Net;
using System.Net.Sockets;
using System.Text.Json.Nodes;

namespace ZabbixDR.Engine.Monitoring;

/// <summary>The addresses from which Zabbix accepts results, in a macro of the host.</summary>
internal static class AllowedSenders
{
    public const string Macro = "{$ZABBIXDR.SENDERS}";

    /// <summary>The addresses from which the servers get the connections of Send-DrMetric.</summary>
    public static async Task<string> FindAsync(DeploymentSession deployment, CancellationToken cancellation)
    {
        var settings = SendToZabbix.SettingsOf(deployment.Topology);
        var found = await Task.WhenAll(deployment.Nodes.With(NodeRole.ZabbixServer).Select(OfAsync))
            .ConfigureAwait(false);
        return string.Join(',', found.SelectMany(some => some).Prepend("::1").Prepend("127.0.0.1").Distinct());

        // A server whose ListenIP lacks the loopback address is called from its own address.
        async Task<IEnumerable<string>> OfAsync(INode server) => (server.Definition.IsLocal, settings.Via) switch
        {
            (true, _) => [Environment.MachineName],
            (_, AccessRoute.Direct) => new[]
            {
                await OwnAddressAsync(server.Definition.Address, settings.Port, cancellation).ConfigureAwait(false),
                await SshClientAsync(server, cancellation).ConfigureAwait(false),
            }.OfType<string>(),
            _ => [server.Definition.Address],
        };
    }

    /// <summary>The call of Zabbix's API that sets the macro; null if the administrator has chosen its value.</summary>
    /// <param name="senders">The value.</param>
    public static (string Method, JsonObject Macro)? Change(string hostId, JsonArray? macros, string senders)
    {
        var macro = new JsonObject { ["value"] = senders, ["description"] = Description(senders) };
        if (macros?.FirstOrDefault(one => $"{one?["macro"]}" == Macro) is not { } old)
        {
            (macro["hostid"], macro["macro"]) = (hostId, Macro);
            return ("usermacro.create", macro);
        }

        macro["hostmacroid"] = $"{old["hostmacroid"]}";
        return $"{old["description"]}" == Description($"{old["value"]}") ? ("usermacro.update", macro) : null;
    }

    // It repeats the value, so that a later installation recognizes an edit.
    private static string Description(string senders) =>
        $"Install-DrMonitoring has set {senders}. It keeps another value that you set.";

    // Connecting a datagram socket only chooses the route. It sends nothing.
    private static async Task<string?> OwnAddressAsync(string server, int port, CancellationToken cancellation)
    {
        try
        {
            using var socket = new Socket(SocketType.Dgram, ProtocolType.Udp);
            await socket.ConnectAsync(server, port, cancellation).ConfigureAwait(false);
            return Text(((IPEndPoint)socket.LocalEndPoint!).Address);
        }
        catch (SocketException)
        {
            return null;
        }
    }

    // Behind NAT, only the server knows the address of this machine.
    private static async Task<string?> SshClientAsync(INode server, CancellationToken cancellation)
    {
        var command = new ObservingCommand("printenv", "SSH_CONNECTION");
        var (result, _) = await DrException.TryAsync(() => server.RunAsync(command, cancellation))
            .ConfigureAwait(false);
        return IPAddress.TryParse(result?.Output.Split(' ')[0], out var address) ? Text(address) : null;
    }

    // Zabbix takes no zone of an IPv6 address.
    private static string Text(IPAddress address) =>
        $"{(address.IsIPv4MappedToIPv6 ? address.MapToIPv4() : address)}".Split('%')[0];
}
