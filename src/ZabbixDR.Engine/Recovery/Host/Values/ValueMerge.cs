using ZabbixDR.Engine.Files;
using ZabbixDR.Engine.Recovery.Copy;
using ZabbixDR.Engine.Zabbix;

namespace ZabbixDR.Engine.Recovery.Host.Values;

/// <summary>Adds to one table of production the values that it lacks.</summary>
/// <param name="transaction">The session on the primary. Each slice is committed by itself.</param>
/// <param name="schema">Zabbix's schema.</param>
/// <param name="table">The table.</param>
/// <param name="owner">Asks which items exist. Nobody would ever delete the values of another.</param>
internal sealed class ValueMerge(CopyTransaction transaction, ZabbixSchema schema, ValueTable table, OwnerQuery owner)
{
    // Zabbix may wait for a whole slice, so the size follows the time that the last one took.
    private const int FirstSlice = 2000, SmallestSlice = 10, LargestSlice = 50_000;
    private const double SliceSeconds = 0.3;

    private static readonly string s_prepare = OwnerFunctions.ReadWith("prepare-values.sql");
    private static readonly string s_sort = EmbeddedText.Read("sort-values.sql");
    private static readonly string s_merge = OwnerFunctions.ReadWith("merge-values.sql");
    private static readonly TimeSpan s_pause = TimeSpan.FromSeconds(2);

    private long _added;

    public Operation? Operation { get; init; }

    /// <summary>Whether nothing is written. The results then tell how many values would be added.</summary>
    public bool OnlyCounts { get; init; }

    /// <summary>Gets the index of the source and the most rows of the next slice. It may wait, or throw.</summary>
    public Func<int, long, CancellationToken, Task>? BeforeSlice { get; init; }

    /// <summary>Gets the index of the source, how many more of its rows are done, and how many were added.</summary>
    public Action<int, long, long>? OnCommitted { get; init; }

    /// <summary>Merges the rows that each source writes to its stream, and commits.</summary>
    public async Task<IReadOnlyList<Result>> RunAsync(
        IEnumerable<Func<Stream, CancellationToken, Task>> sources, CancellationToken cancellation)
    {
        var results = new List<Result>();
        await transaction.RunAsync(FillAsync, cancellation).ConfigureAwait(false);
        return results;

        async Task FillAsync(CancellationToken stop)
        {
            await transaction.SendAsync(schema.SetVariable + For(s_prepare), stop).ConfigureAwait(false);
            foreach (var source in sources)
            {
                var before = transaction.RowsRead;
                await transaction.CopyAsync(rows => source(rows, stop), "came", stop).ConfigureAwait(false);
                var found = transaction.RowsRead - before;
                var merged = found == 0
                    ? new Result(0, 0, null)
                    : await MergeAsync(results.Count, found, stop).ConfigureAwait(false);
                results.Add(merged with { Found = found });
            }
        }
    }

    private async Task<Result> MergeAsync(int source, long found, CancellationToken cancellation)
    {
        var came = await transaction.AskAsync<long>("SELECT DISTINCT itemid FROM came;\n", cancellation)
            .ConfigureAwait(false);
        var query = $"SELECT itemid::text FROM {schema.Quoted}.items WHERE itemid = ANY ({Array(came)})";
        var existing = (await owner.SelectAsync(query, cancellation).ConfigureAwait(false)).ToHashSet();
        var sort = For(s_sort).Replace("@placed@", table.HasPlace, StringComparison.Ordinal)
            .Replace("@items@", Array(came.Where(item => existing.Contains($"{item}"))), StringComparison.Ordinal);
        var result = (await transaction.AskAsync<Result>(sort, cancellation).ConfigureAwait(false))[^1];
        var (rows, added) = await AddSlicesAsync(source, cancellation).ConfigureAwait(false);
        OnCommitted?.Invoke(source, found - rows, 0);

        // Only the commit frees the disk space of these rows.
        await transaction.SendAsync("DROP INDEX in_order; TRUNCATE came; COMMIT AND CHAIN;\n", cancellation)
            .ConfigureAwait(false);
        return result with { Added = added, MissingItems = [.. came.Where(item => !existing.Contains($"{item}"))] };
    }

    // The copy may have taken hours, so a lock is waited for, up to the command's time limit.
    private async Task<(long Rows, long Added)> AddSlicesAsync(int source, CancellationToken cancellation)
    {
        var isSame = string.Join(" AND ", table.Key.Select(column => $"there.{column} = came.{column}"));
        var action = For(OnlyCounts ? "SELECT" : "INSERT INTO %1$I.@table@ SELECT *");
        var merge = For(s_merge).Replace("@same@", isSame, StringComparison.Ordinal)
            .Replace("@action@", action, StringComparison.Ordinal);
        var (rows, added, size, told) = (0L, 0L, FirstSlice, new HashSet<string>());
        while (await Poll.UpTo(s_pause).UntilAsync(TryAsync, one => one.Rows == 0 || one.Added >= 0, cancellation)
            .ConfigureAwait(false) is { Rows: > 0 } slice)
        {
            (rows, added, _added) = (rows + slice.Rows, added + slice.Added, _added + slice.Added);
            OnCommitted?.Invoke(source, slice.Rows, slice.Added);
            var fitting = slice.Rows * SliceSeconds / Math.Max(slice.Seconds, 0.001);
            size = (int)Math.Clamp(fitting, SmallestSlice, Math.Min(2 * size, LargestSlice));
            Operation?.Show($"{(OnlyCounts ? "Counting the missing values of" : "Adding values to")} {table.Name}: "
                + $"{_added}");
        }

        return (rows, added);

        async Task<Slice> TryAsync()
        {
            await (BeforeSlice?.Invoke(source, size, cancellation) ?? Task.CompletedTask).ConfigureAwait(false);
            var one = (await transaction.AskAsync<Slice>($"\\set size {size}\n{merge}", cancellation)
                .ConfigureAwait(false))[^1];
            if (one is { Rows: > 0, Holders: { } holders } && told.Add(holders))
            {
                var text = $"The values wait for a lock on {table.Name}, which {holders} holds. The copy is kept.";
                Operation?.Messages?.Report(new OperationMessage(IsWarning: false, text) { IsNotice = true });
            }

            return one;
        }
    }

    private static string Array(IEnumerable<long> items) => $"'{{{string.Join(',', items)}}}'::bigint[]";

    private string For(string script) => script.Replace("@table@", table.Name, StringComparison.Ordinal);

    private sealed record Slice(long Rows, long Added, double Seconds, string? Holders);

    internal sealed record Result(long Found, long Added, string? Warning)
    {
        public IReadOnlyList<long> MissingItems { get; init; } = [];
    }
}
