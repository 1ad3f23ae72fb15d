using ZabbixDR.Engine.PgBackRest.Info;
using ZabbixDR.Engine.PgBackRest.Wal;
using ZabbixDR.Engine.Runs.Leftovers;

namespace ZabbixDR.Engine.Observation;

/// <summary>Reads where the WAL archive ends, for the comparison with servers of which none accepts writes.</summary>
internal static class ReadArchiveEnd
{
    /// <summary>Adds the end. For a caller that has not read the backups.</summary>
    public static async Task<RunLeftovers> AddAsync(
        DeploymentSession deployment, RunLeftovers found, CancellationToken cancellation)
    {
        if (!IsNeeded(found) || found.Archive != default)
        {
            return found;
        }

        var limit = deployment.Limits().Usual;
        var state = await ReadDeployment.PartsAsync(deployment, StateParts.Backups, limit, cancellation)
            .ConfigureAwait(false);
        return await AddAsync(deployment, found, state.Backups, limit, cancellation).ConfigureAwait(false);
    }

    /// <summary>Adds the end. It is unknown if a repository that was not read could have the only later WAL.</summary>
    public static async Task<RunLeftovers> AddAsync(
        DeploymentSession deployment,
        RunLeftovers found,
        Fact<StanzaContent> backups,
        TimeSpan limit,
        CancellationToken cancellation)
    {
        if (!IsNeeded(found))
        {
            return found;
        }

        var servers = found.Servers.Where(server => server.Control.Value is not null).ToList();
        var unread = backups.Value?.Failures is [var failure, ..] ? failure : backups.Unknown;
        var archives =
            from database in backups.Value?.Databases ?? []
            join server in servers on database.SystemIdentifier equals server.Database
            let size = server.Control.Value!.SegmentSize
            let segment = WalSegment.Parse(database.LastSegment, size)
            where segment is not null
            orderby segment descending
            select (Database: database, Segment: segment.Value, Size: size, Node: server.Name);
        if (archives.FirstOrDefault() is not { Database: not null } last)
        {
            return found with { Archive = new(null, unread) };
        }

        var start = new PgLsn(last.Segment.Number * last.Size);
        var end = WalEnd.At(last.Segment.Timeline, WalEnd.AfterSegment(start, last.Size)) with
        {
            QuietFrom = new(start.Position + last.Size),
        };

        // A server that ends within the last segment may lack only the switch that closed it.
        var quiet = end with { QuietFrom = start };
        if (servers.Exists(server => server.Wal is { } own && own.Covers(quiet) && !own.Covers(end)))
        {
            using var deadline = new Deadline(limit, cancellation);
            var (answer, _) = await deadline.AskAsync(last.Node, "Reading the last archived segment", SearchAsync)
                .ConfigureAwait(false);
            end = answer switch
            {
                null => end,
                { Commits: [.., var commit] } => end with { QuietFrom = new(commit.Lsn.Position + 1) },
                _ => quiet,
            };
        }

        return found with { Archive = new(end, unread) };

        Task<WalAnswer> SearchAsync(CancellationToken stop) => deployment.PgBackRest.FindInSegmentAsync(
            deployment.Nodes.Get(last.Node),
            last.Database.Repository,
            new SegmentToSearch(last.Database.LastSegment!, []),
            WalQuestion.Commits,
            limit,
            stop);
    }

    private static bool IsNeeded(RunLeftovers found) =>
        found.Topology?.PgBackRest is not null && found.Servers.Count > 0 && !found.Writers.Any();
}
