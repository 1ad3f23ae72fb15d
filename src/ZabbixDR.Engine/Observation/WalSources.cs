using ZabbixDR.Engine.Patroni;
using ZabbixDR.Engine.Runs.Leftovers;

namespace ZabbixDR.Engine.Observation;

/// <summary>All that shows how far the database has got: the servers' own WAL, the WAL archive and etcd.</summary>
/// <param name="Servers">The servers that answer and whose data may lead.</param>
/// <param name="Archive">The end of the WAL archive; the default if there is none.</param>
/// <param name="Keys">Patroni's keys in etcd; null if they cannot be read.</param>
internal sealed record WalSources(IReadOnlyList<ServerData> Servers, Fact<WalEnd> Archive, DcsKeys? Keys)
{
    /// <summary>The server that was the primary last, by a record outside of the servers.</summary>
    public string? LastLeader { get; init; } = Keys?.LastLeader ?? Keys?.LastPromoted;

    /// <summary>
    /// The last timeline by etcd's history; null if it has none. The history names only the parent of that timeline,
    /// and a promotion skips the numbers that the archive already has. Only the last primary can tell which it took.
    /// </summary>
    public int? Timeline =>
        Servers.FirstOrDefault(HasLedLast)?.Wal is { Path.Fork: { } fork } last && fork.Parent + 1 == Keys?.Timeline
            ? last.Timeline
            : Keys?.Timeline;

    public static WalSources Of(RunLeftovers found, DcsKeys? keys) => new(
        [.. found.Servers.Where(
            one => found.BlockOn(one.Name, NodeRole.Postgres)?.Data is not { Kind: > LeftDataKind.Moved })],
        found.Archive,
        keys)
    {
        HasEtcd = found.Topology?.Layout().HasPatroni ?? true,
    };

    /// <summary>False for a single server: its own WAL and the archive are all the sources that there are.</summary>
    public bool HasEtcd { get; init; } = true;

    public bool HasData(ServerData server) => server is not { Status: null, Control: (null, null) }
        && (Keys?.SystemIdentifier is not { } own || (server.Database ?? own) == own);

    public bool HasLedLast(ServerData server) =>
        string.Equals(LastLeader, server.Name, StringComparison.OrdinalIgnoreCase);

    /// <summary>All that speaks against the claim that a server has every commit.</summary>
    public IReadOnlyList<WalFinding> Against(ServerData server)
    {
        if (server.IsWriter)
        {
            return [];
        }

        if (server.KnownEnd is not { } own)
        {
            return [new(WalFindingKind.Behind, server.Unmeasured)];
        }

        var restored = $"{server.Name} is a restored backup that has not finished its recovery";
        List<WalFinding?> all =
        [
            server.IsRestored ? new(WalFindingKind.Behind, restored) : null,
            .. Servers.Where(other => other.Name != server.Name).Select(other => OfServer(server, own, other)),
            Archive.Value is { } archived ? Compare(server, own, "the WAL archive", archived) : null,
            Archive.Unknown is null ? null : new(WalFindingKind.Unread, "the WAL archive cannot be read"),
            HasEtcd ? OfEtcd(server, own) : null,
        ];

        // The position of a server that was not measured is only a lower bound, so a difference proves nothing.
        // If it was the last primary, and no later timeline is known, it remains the choice.
        var isLast = HasLedLast(server) && !server.IsRestored && !(Timeline > own.Timeline)
            && !Servers.Any(other => other.KnownEnd?.Timeline > own.Timeline);
        var kind = isLast ? WalFindingKind.Unread : WalFindingKind.Behind;
        return
        [
            .. all.OfType<WalFinding>().Select(one => server.Wal is null && one.Kind == WalFindingKind.Behind
                ? new WalFinding(kind, server.IsRestored ? restored : server.Unmeasured) { IsOfUnmeasured = true }
                : one).Distinct(),
        ];
    }

    private WalFinding? OfServer(ServerData server, WalEnd own, ServerData other)
    {
        // A data directory may look empty only because its disk is not mounted.
        if (!HasData(other))
        {
            var empty = $"{other.Name} shows no data of this database, and may have had newer data";
            return HasLedLast(server) ? null : new(WalFindingKind.Unproven, empty);
        }

        if (other.Database is { } database && database != server.Database)
        {
            return new(WalFindingKind.Unproven, $"{server.Name} and {other.Name} have different databases");
        }

        if (other.KnownEnd is { } end && Compare(server, own, other.Name, end) is { } difference)
        {
            return difference;
        }

        if (other.Wal is null)
        {
            return new(HasLedLast(server) ? WalFindingKind.Unread : WalFindingKind.Unproven, other.Unmeasured);
        }

        // A copy that was started without a promotion writes other records at the same positions of the same timeline.
        var both = $"{server.Name} and {other.Name} have both been the primary on timeline {own.Timeline}";
        return server.WasPrimary && other.WasPrimary && other.Wal.Timeline == own.Timeline
            ? new(WalFindingKind.Diverged, both)
            : null;
    }

    private WalFinding? Compare(ServerData server, WalEnd own, string source, WalEnd end)
    {
        if (own.Covers(end))
        {
            return null;
        }

        if (own.ForkOf(end) is not { } fork || own.Position <= fork || end.Timeline > own.Timeline)
        {
            return new(WalFindingKind.Behind, $"{source} has WAL up to {end}, but {server.Name} ends at {own}");
        }

        var after = fork == default ? "" : $" after {fork}";
        var isSuccessor = end.Timeline < own.Timeline && (Timeline == own.Timeline || HasLedLast(server));
        return new(
            isSuccessor ? WalFindingKind.Superseded : WalFindingKind.Behind,
            $"{source} has WAL{after} up to {end} that {server.Name} lacks on its timeline {own.Timeline}");
    }

    private WalFinding? OfEtcd(ServerData server, WalEnd own)
    {
        if (Keys is null)
        {
            return new(WalFindingKind.Unread, "the last leader position in etcd cannot be read");
        }

        if (Keys.Timeline > own.Timeline)
        {
            var later = $"the history in etcd reaches timeline {Keys.Timeline}, but {server.Name} ends at {own}";
            return new(WalFindingKind.Behind, later);
        }

        // The position also counts records without data. A source that reaches it can show that none is a commit.
        var timeline = Timeline ?? own.Timeline;
        var reached = Servers.Where(HasData).Select(one => one.Wal).Append(Archive.Value).Append(own).OfType<WalEnd>()
            .Where(end => end.Timeline == timeline && own.Covers(end)).Select(end => end.Position)
            .Append(own.Path.Leaves(timeline) ?? default).Max();
        return Keys.LeaderPosition is { } position && reached.Position < position
            ? new(
                WalFindingKind.Behind,
                $"the last leader position in etcd is {new PgLsn(position)}, but {server.Name} ends at {own}")
            {
                IsOfPosition = true,
            }
            : null;
    }
}
