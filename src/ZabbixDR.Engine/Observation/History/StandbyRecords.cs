using ZabbixDR.Engine.Observation.Diagnosis;
using ZabbixDR.Engine.PgBackRest.Wal;
using ZabbixDR.Engine.Runs.Leftovers;

namespace ZabbixDR.Engine.Observation.History;

/// <summary>
/// Compares a standby's records with the primary's. After a reset of its WAL, or a return to older data, a primary
/// writes other records at the same positions of the same timeline.
/// </summary>
internal static class StandbyRecords
{
    private const int HeaderLength = 24;
    private const long LongestRecord = 1L << 30;

    private const string LastEnd =
        """
        TZ=UTC "$1/pg_waldump" -r Transaction -e "$2" "$3" 2>/dev/null |
            grep -E 'desc: (COMMIT|ABORT)' | tail -n 1 | cut -c 1-200
        """;

    /// <summary>The evidence that the standby has records that the primary lacks; null if there is none.</summary>
    /// <param name="server">The standby, which may be stopped.</param>
    /// <param name="control">Its control file.</param>
    /// <param name="wal">The primary's history and archives.</param>
    public static async Task<string?> CompareAsync(
        DeploymentSession deployment,
        ServerReading server,
        ControlFile control,
        INode primary,
        ClusterWal wal,
        CancellationToken cancellation)
    {
        var (standby, size, path) = (deployment.Nodes.Get(server.Name), control.SegmentSize, wal.Path);
        var user = deployment.Topology.Postgres!.User;
        var replayed = new[] { control.End.Lsn, server.Facts.Value?.Status.Lsn ?? default }.Max();
        var breaks = wal.Archives.SelectMany(archive => archive.Breaks)
            .Where(one => one.Value.IsReset && one.Key == path.At(one.Key.Number, size));

        // No replay crosses a reset, and a backup begins a new segment. So the standby has the WAL from before it.
        if (breaks.FirstOrDefault(one => replayed.Position > one.Key.Number * size
            && control.Redo.Position / size <= one.Key.Number).Value is { } crossed)
        {
            return $"it has replayed up to {replayed}, but on the primary {crossed}";
        }

        var own = await ReadWalEnd.MeasureAsync(deployment, standby, control, cancellation).ConfigureAwait(false);
        var end = (await deployment.Postgres.GetStatusAsync(primary, cancellation).ConfigureAwait(false)).Lsn;
        var commit = own.Wal is { } last && !own.IsRestored ? new PgLsn(last.QuietFrom.Position - 1) : (PgLsn?)null;
        if (new[] { replayed, commit }.Max() is { } reached && reached > end)
        {
            return $"it has WAL up to {reached}, but the primary's WAL ends at {end}";
        }

        // The header of a record has its checksum. A standby also has commits that it has not replayed yet.
        if (commit is { } at
            && await HeaderAsync(standby, own.Wal!.Path, at, isArchiveRead: false).ConfigureAwait(false) is [_, ..] ours
            && await HeaderAsync(primary, path, at, isArchiveRead: true).ConfigureAwait(false) is [_, ..] theirs
            && !ours.SequenceEqual(theirs))
        {
            return $"its record at {at} on timeline {own.Wal.Timeline} is not in the primary's WAL";
        }

        // A standby that tries to follow writes the primary's segment over its own. But its replay must still end where
        // a record of the primary begins, and after the same transaction.
        var isInRecord = replayed.Position % size > 0 && replayed.Position + (3 * HeaderLength) < end?.Position
            && await HeaderAsync(primary, path, replayed, isArchiveRead: true).ConfigureAwait(false)
                is [var length, _, var low, var high, ..]
            && (length < HeaderLength || replayed.Position - low - (high << 32) is <= 0 or > LongestRecord);
        return isInRecord || await EndsOtherTransactionAsync().ConfigureAwait(false)
            ? $"it has replayed up to {replayed}, where the primary has other WAL"
            : null;

        // The time and the position belong together only if the replay stands still.
        async Task<bool> EndsOtherTransactionAsync()
        {
            var asking = () => deployment.Postgres.GetStatusAsync(standby, cancellation);
            if (server.Facts.Value?.LastReplayedCommit is not { } time || server.Facts.Value.Status.Lsn != replayed
                || (await DrException.TryAsync(asking).ConfigureAwait(false)).Value?.Lsn != replayed)
            {
                return false;
            }

            var paths = await deployment.SettingsOf(primary, cancellation).PathsAsync().ConfigureAwait(false);
            var name = path.At((replayed.Position - 1) / size, size).Name(size);
            var (bin, file) = (paths.PostgresBinDirectory!, $"{paths.PostgresDataDirectory}/pg_wal/{name}");
            var read = new ObservingCommand("sh", "-c", LastEnd, "sh", bin, $"{replayed}", file) { User = user };
            var text = time.UtcDateTime.ToString("yyyy-MM-dd HH:mm:ss.ffffff", CultureInfo.InvariantCulture);
            return (await primary.RunAsync(read, cancellation).ConfigureAwait(false)).Lines is [[_, ..] line]
                && !line.Contains(text, StringComparison.Ordinal);
        }

        async Task<long[]> HeaderAsync(INode node, TimelinePath along, PgLsn position, bool isArchiveRead)
        {
            var folder = await ArchiveConflict.WalFolderAsync(deployment, node, cancellation).ConfigureAwait(false);
            var name = along.At(position.Position / size, size).Name(size);
            var read = isArchiveRead && deployment.Topology.PgBackRest is not null
                ? deployment.PgBackRest.On(node).ReadLink(null, name, name, folder, position.Position % size)
                : WalBreak.Command(folder, name, name, position.Position % size, ["false"]);
            var words = (await node.RunAsync(read with { User = user }, cancellation).ConfigureAwait(false)).Output
                .Split([' ', '\n'], StringSplitOptions.RemoveEmptyEntries);
            return [.. words.Select(word => long.Parse(word, CultureInfo.InvariantCulture))];
        }
    }
}
