using ZabbixDR.Engine.Runs.Leftovers;

namespace ZabbixDR.Engine.Observation;

/// <summary>
/// Which of the servers that answer has the newest data, by their own files. A Patroni that starts first and finds no
/// leader may promote its server, and then rewinds the others.
/// </summary>
/// <param name="Server">The most likely one.</param>
/// <param name="Doubt">Why that is not proven; null if it is.</param>
internal sealed record NewestData(ServerData Server, string? Doubt)
{
    /// <returns>Null if no server has data that may lead.</returns>
    public static NewestData? Of(DeploymentState state)
    {
        var found = state.Leftovers;
        var ranked = Rank(found.Servers
            .Where(one => one.Status is not null || one.Control.Value is not null || one.Control.Unknown is not null)
            .Where(one => found.BlockOn(one.Name, NodeRole.Postgres)?.Data is not { Kind: > LeftDataKind.Moved })
            .Where(one => state.Keys?.SystemIdentifier is not { } own || (DatabaseOf(one) ?? own) == own)
            .OrderBy(one => !HasLedLast(state, one))).ToList();
        return ranked is [var first, .. var others]
            ? new(first, others.Select(other => Compare(state, first, other)).FirstOrDefault(why => why is not null))
            : null;
    }

    /// <summary>The newest first. No standby has more of a timeline than the primary that wrote it.</summary>
    public static IEnumerable<ServerData> Rank(IEnumerable<ServerData> servers) => servers
        .OrderByDescending(one => one.IsWriter).ThenByDescending(one => one.Timeline).ThenByDescending(WasPrimary)
        .ThenByDescending(Position);

    public static string Describe(ServerData server) => server.Control.Value is { } control
        ? $"{server.Name}: its data is on timeline {server.Timeline} at {Position(server)}, {control.State}"
        : $"{server.Name}: its control file cannot be read";

    private static string? Compare(DeploymentState state, ServerData first, ServerData other)
    {
        if (Array.Find([first, other], one => one.Control.Value is null) is { } unread)
        {
            return $"the control file of {unread.Name} cannot be read";
        }

        if (DatabaseOf(first) != DatabaseOf(other))
        {
            return $"{first.Name} and {other.Name} have different databases";
        }

        // Each may have commits that the other lacks, unless Patroni has made one the successor of the other.
        if (WasPrimary(other) || (other.Timeline < first.Timeline && HasLedLast(state, other)))
        {
            return other.Timeline < first.Timeline && HasLedLast(state, first)
                ? null
                : $"{first.Name} and {other.Name} have both been the primary";
        }

        // After a crash, a standby may have much more WAL than its control file shows.
        var isExact = other.Status is not null || other.Control.Value!.State == "shut down in recovery";
        return isExact || WasPrimary(first) || HasLedLast(state, first) || other.Timeline < first.Timeline
            ? null
            : $"{other.Name} was not shut down cleanly, so the end of its WAL is not known";
    }

    private static bool HasLedLast(DeploymentState state, ServerData server) => string.Equals(
        state.Keys?.LastLeader ?? state.Keys?.LastPromoted, server.Name, StringComparison.OrdinalIgnoreCase);

    private static bool WasPrimary(ServerData server) => server.Control.Value is { IsOfPrimary: true };

    private static string? DatabaseOf(ServerData server) => server.Control.Value?.SystemIdentifier;

    private static PgLsn Position(ServerData server) => server.Status?.Lsn ?? server.Control.Value?.End.Lsn ?? default;
}
