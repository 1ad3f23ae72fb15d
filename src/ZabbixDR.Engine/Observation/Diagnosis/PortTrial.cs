using ZabbixDR.Engine.Nodes;
using ZabbixDR.Engine.Nodes.Streams;

namespace ZabbixDR.Engine.Observation.Diagnosis;

/// <summary>Whether other hosts can open a new connection to a service.</summary>
internal static class PortTrial
{
    private static readonly TimeSpan s_limit = TimeSpan.FromSeconds(8);

    /// <summary>
    /// Why the port is closed; null if it is not known to be. A firewall may admit only some hosts, so one that
    /// connects is enough. A host that cannot try does not count.
    /// </summary>
    public static async Task<string?> WhyClosedAsync(
        IReadOnlyList<INode> clients, string host, int port, CancellationToken cancellation)
    {
        var outcomes = await FirstAnswer.AskAsync(clients, TryAsync, why => why is "", TimeSpan.Zero, cancellation)
            .ConfigureAwait(false);
        return outcomes.Select(outcome => outcome.Value).OfType<string>().Min(StringComparer.Ordinal) is [_, ..] first
            ? first
            : null;

        async Task<string?> TryAsync(INode client, CancellationToken stop)
        {
            using var deadline = new Deadline(s_limit, stop);
            var (stream, failure) = await deadline.AskAsync(
                client.Name,
                $"Connecting to {host}:{port}",
                late => SocketRelay.ConnectTcpAsync(client, host, port, late)).ConfigureAwait(false);
            if (stream is null)
            {
                return failure!.Kind is DrErrorKind.Timeout or DrErrorKind.Unreachable or DrErrorKind.Permission
                    ? failure.Finding
                    : null;
            }

            await stream.DisposeAsync().ConfigureAwait(false);
            return "";
        }
    }
}
