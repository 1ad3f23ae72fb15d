using ZabbixDR.Engine.Backups;
using ZabbixDR.Engine.PgBackRest.Wal;
using ZabbixDR.Engine.Recovery.Copy;
using ZabbixDR.Engine.Recovery.Targets;

namespace ZabbixDR.Engine.Recovery.ZabbixUndo;

/// <summary>The backups that an undo reads, and the production that it writes to.</summary>
internal sealed record UndoSource(ZabbixWriter Writer, UndoOptions Options, RecoveryWindows Windows)
{
    /// <summary>Finds commits in the archive. That can take minutes, so each part of it is read only once.</summary>
    /// <exception cref="DrException">Those of <see cref="PathSelection"/>.</exception>
    public static async Task<(UndoSource Source, IReadOnlyList<RecoveryPath> Paths)> FindAsync(
        ZabbixWriter writer, UndoOptions options, IReadOnlyList<ChangeTarget> targets,
        IProgress<OperationProgress>? progress, CancellationToken cancellation)
    {
        var (set, repository) = (options.Copy.Set, options.Copy.Repository);
        var reads = new SharedReads();
        await using var ending = reads.ConfigureAwait(false);
        var paths = new List<RecoveryPath>();
        var scope = new WalScope { Set = set, Time = targets.Min(one => one.Time), IsToEnd = targets.Count > 1 };
        var source = await reads.Start(() => ReadRecoveryWindows.InScopeAsync(
            writer.Deployment, scope, (repository, set), ReadRepositories.DefaultTimeLimit, FindInAsync, cancellation))
            .ConfigureAwait(false);
        return (source, paths);

        async Task<UndoSource> FindInAsync(RecoveryWindows windows)
        {
            paths.Clear();
            foreach (var one in targets)
            {
                progress?.Report(new OperationProgress($"Finding transaction {one.Xid} in the archive"));

                // A timeline that the cluster has left may have a transaction with this number too.
                var target = RecoveryTarget.ToTransaction(one.Xid, exclusive: true);
                var search = new RecoverySearch(target, set, repository, one.Timeline ?? writer.Timeline)
                {
                    Near = one.Time,
                    Commit = one.Commit,
                    IsRecent = one.Commit is null
                        && windows.Windows.All(window => window.UpperEdge < one.Time?.AddSeconds(1)),
                    IsOneOfSeveral = targets.Count > 1,
                };
                paths.Add(await PathSelection
                    .RequireAsync(writer.Deployment, search, windows, isArchiving: false, cancellation)
                    .ConfigureAwait(false));
            }

            return new UndoSource(writer, options, windows);
        }
    }

    /// <summary>A copy of Zabbix's configuration, and of some tables of values.</summary>
    public TemporaryCopy Copy(IEnumerable<CopyStop> stops, params IEnumerable<string> valueTables)
    {
        var ordered = stops.OrderBy(stop => (stop.Path.Timeline, stop.Path.At, !stop.Target.IsExclusive));
        var reader = TransactionRows.Reader(Writer.Schema, valueTables);
        return new TemporaryCopy(Writer.Deployment, Writer.Primary, Options.Copy, Windows, reader, [.. ordered]);
    }
}
