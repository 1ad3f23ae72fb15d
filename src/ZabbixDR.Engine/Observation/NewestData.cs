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
        var servers = found.Servers
            .Where(one => found.BlockOn(one.Name, NodeRole.Postgres)?.Data is not { Kind: > LeftDataKind.Moved })
            .ToLookup(one => HasData(state, one));
        if (Rank(servers[true], one => HasEveryCommit(state, one)).ToList() is not [var first, .. var others])
        {
            return null;
        }

        // A data directory may look empty only because its disk is not mounted.
        var unseen = servers[false].Where(_ => !HasEveryCommit(state, first))
            .Select(one => $"{one.Name} shows no data of this database, and may have had newer");
        var doubts = others.Select(other => Compare(state, first, other)).Concat(unseen);
        return new(first, doubts.FirstOrDefault(why => why is not null));
    }

    /// <summary>The newest first. No standby has more of a timeline than the primary that wrote it.</summary>
    public static IEnumerable<ServerData> Rank(
        IEnumerable<ServerData> servers, Func<ServerData, bool>? hasEveryCommit = null) => servers
        .OrderByDescending(one => one.IsWriter).ThenByDescending(one => one.Timeline).ThenByDescending(WasPrimary)
        .ThenByDescending(one => hasEveryCommit?.Invoke(one)).ThenByDescending(Position);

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

        // A standby's control file shows what it has replayed. It may have received much more.
        return WasPrimary(first) || HasEveryCommit(state, first) || other.Timeline < first.Timeline
            ? null
            : $"{other.Name} was a standby too, and the end of its WAL is not known";
    }

    private static bool HasData(DeploymentState state, ServerData server) =>
        server is not { Status: null, Control: (null, null) }
        && (state.Keys?.SystemIdentifier is not { } own || (DatabaseOf(server) ?? own) == own);

    private static bool HasEveryCommit(DeploymentState state, ServerData server) =>
        HasLedLast(state, server) || (state.Keys?.Sync is { } sync && sync.AgainstPromotion([server.Name]) is null);

    private static bool HasLedLast(DeploymentState state, ServerData server) => string.Equals(
        state.Keys?.LastLeader ?? state.Keys?.LastPromoted, server.Name, StringComparison.OrdinalIgnoreCase);

    private static bool WasPrimary(ServerData server) => server.Control.Value is { IsOfPrimary: true };

    private static string? DatabaseOf(ServerData server) => server.Control.Value?.SystemIdentifier;

    private static PgLsn Position(ServerData server) => server.Status?.Lsn ?? server.Control.Value?.End.Lsn ?? default;
}
