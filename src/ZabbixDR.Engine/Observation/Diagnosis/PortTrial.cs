using ZabbixDR.Engine.Nodes.Streams;

namespace ZabbixDR.Engine.Observation.Diagnosis;

/// <summary>Whether other hosts can open a new connection to a service.</summary>
internal static class PortTrial
{
    private static readonly TimeSpan s_limit = TimeSpan.FromSeconds(6);

    /// <summary>
    /// Why the port is closed; null if it is not known to be. A firewall may admit only some hosts, so one that
    /// connects is enough. A host that cannot try, or is late, does not count.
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
            // The caller's own limit must leave time for the word of the other hosts.
            using var deadline = new Deadline(client.Limits.Scale(s_limit * 2), stop);
            var (why, _) = await deadline.AskAsync(
                client.Name,
                $"Connecting to {host}:{port}",
                late => SocketRelay.WhyClosedAsync(client, host, port, s_limit, late)).ConfigureAwait(false);
            return why;
        }
    }
}
