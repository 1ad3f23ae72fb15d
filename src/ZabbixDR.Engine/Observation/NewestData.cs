using ZabbixDR.Engine.Runs.Leftovers;

namespace ZabbixDR.Engine.Observation;

/// <summary>
/// Which of the servers that answer has the newest data, by the measured end of their WAL. A Patroni that starts first
/// and finds no leader may promote its server, and then rewinds the others.
/// </summary>
/// <param name="Server">The one that should lead.</param>
/// <param name="Findings">What speaks against the claim that it has every commit.</param>
internal sealed record NewestData(ServerData Server, IReadOnlyList<WalFinding> Findings)
{
    /// <summary>Why only the operator can choose the server; null if the sources that were read agree.</summary>
    public string? Doubt => WalFinding.Join(Findings.Where(one => one.Kind != WalFindingKind.Unread));

    /// <summary>What is lost if the server leads; null only if every source shows that nothing is.</summary>
    public string? Loses => WalFinding.Join(Findings) is { } reasons ? $"not known: {reasons}" : null;

    /// <returns>Null if no server has data that may lead.</returns>
    public static NewestData? Of(DeploymentState state) => Among(WalSources.Of(state.Leftovers, state.Keys));

    /// <summary>Chooses among the servers that are eligible, and compares the choice with all sources.</summary>
    public static NewestData? Among(WalSources sources, Func<ServerData, bool>? isEligible = null)
    {
        var servers = sources.Servers.Where(sources.HasData).ToList();
        var recorded = sources.Timeline;

        // The roles only choose between servers that the WAL does not tell apart.
        var first = servers.Where(one => isEligible?.Invoke(one) is not false)
            .OrderByDescending(one => one.IsWriter)
            .ThenByDescending(one => one.Wal is null && !one.IsRestored && sources.HasLedLast(one))
            .ThenBy(one => (one.KnownEnd?.Timeline ?? 0) < recorded)
            .ThenByDescending(CoversAll)
            .ThenByDescending(one => CoversAll(one) ? !one.IsRestored : one.KnownEnd?.Timeline == recorded)
            .ThenByDescending(one => CoversAll(one) && !one.IsBarred)
            .ThenByDescending(one => (one.KnownEnd?.Timeline, one.KnownEnd?.Position.Position))
            .ThenByDescending(sources.HasLedLast).ThenByDescending(one => one.WasPrimary)
            .ThenBy(one => one.Name, StringComparer.Ordinal).FirstOrDefault();
        return first is null ? null : new(first, sources.Against(first));

        bool CoversAll(ServerData server) =>
            server.KnownEnd is { } own && servers.All(other => other.KnownEnd is not { } end || own.Covers(end));
    }

    /// <summary>What shows that a server lacks commits; empty if nothing does, or if the WAL was not read.</summary>
    public static List<WalFinding> Differences(DeploymentState state, string server) =>
        !state.Leftovers.Writers.Any() && state.Leftovers.Servers.FirstOrDefault(one => one.Name == server) is { } data
            ? [.. WalSources.Of(state.Leftovers, state.Keys).Against(data)
                .Where(one => one.IsOfUnmeasured || one.Kind is not (WalFindingKind.Unread or WalFindingKind.Unproven))]
            : [];

    public static string Describe(ServerData server)
    {
        var state = server.IsRestored ? "a restored backup" : server.Control.Value?.State;
        return server switch
        {
            { Wal: { } end } => $"{server.Name}: its WAL ends at {end}, {state}",
            { Control.Value: not null } => $"{server.Name}: its WAL reaches at least {server.KnownEnd}, {state}",
            _ => $"{server.Name}: its control file cannot be read",
        };
    }
}
