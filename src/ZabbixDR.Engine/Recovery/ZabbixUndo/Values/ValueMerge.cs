using ZabbixDR.Engine.Recovery.Copy;
using ZabbixDR.Engine.Zabbix;

namespace ZabbixDR.Engine.Recovery.ZabbixUndo.Values;

/// <summary>Adds to one table of production the values that it lacks.</summary>
/// <param name="transaction">The session on the primary. Each slice is committed by itself.</param>
/// <param name="schema">Zabbix's schema.</param>
internal sealed class ValueMerge(CopyTransaction transaction, ZabbixSchema schema, ValueTable table)
{
    public const long LargestText = 8 << 20;

    // Zabbix may wait for a whole slice, so the size follows the time that the last one took.
    private const int FirstSlice = 2000, SmallestSlice = 10, LargestSlice = 200_000;
    private const double SliceSeconds = 0.8;

    private static readonly string s_prepare =
        Hypertables.UseCompression + OwnerFunctions.ReadWith("prepare-values.sql");

    private static readonly string s_merge = OwnerFunctions.ReadWith("merge-values.sql");
    private static readonly TimeSpan s_pause = TimeSpan.FromSeconds(2);

    private readonly HashSet<string> _holders = [];
    private long _added;

    public Operation? Operation { get; init; }

    /// <summary>Whether nothing is written. The callbacks then tell how many values would be added.</summary>
    public bool OnlyCounts { get; init; }

    /// <summary>The bytes of text at which a slice ends.</summary>
    public long SliceText { get; init; } = LargestText;

    /// <summary>Is called before each attempt at a slice. It may wait, or throw.</summary>
    public Func<ValueSlice, CancellationToken, Task>? BeforeSlice { get; init; }

    /// <summary>Gets a source, its slice that is committed, and how many of the rows were added.</summary>
    public required Func<ValueReader, ValueSlice, long, CancellationToken, Task> AfterSlice { get; init; }

    public Task RunAsync(IEnumerable<ValueReader> sources, CancellationToken cancellation)
    {
        return transaction.RunInMessagesAsync(FillAsync, cancellation);

        async Task FillAsync(CancellationToken stop)
        {
            await transaction.SendAsync(schema.SetVariable + For(s_prepare), stop).ConfigureAwait(false);
            foreach (var source in sources)
            {
                await MergeAsync(source, stop).ConfigureAwait(false);
            }
        }
    }

    // The copy may have taken hours, so a lock is waited for, up to the command's time limit.
    private async Task MergeAsync(ValueReader source, CancellationToken cancellation)
    {
        var size = FirstSlice;
        while (await source.ReadAsync(size, SliceText, cancellation).ConfigureAwait(false) is { } slice)
        {
            var answer = await Poll.UpTo(s_pause)
                .UntilAsync(() => TryAsync(slice, cancellation), one => one.Added >= 0, cancellation)
                .ConfigureAwait(false);
            _added += answer.Added;
            Operation?.Show($"{(OnlyCounts ? "Counting the missing values of" : "Adding values to")} {table.Name}: "
                + $"{_added}");
            await AfterSlice(source, slice, answer.Added, cancellation).ConfigureAwait(false);

            // A short slice says little about the speed, unless it was too slow.
            var fitting = slice.Rows * SliceSeconds / Math.Max(answer.Seconds, 0.001);
            var least = answer.Seconds > SliceSeconds ? SmallestSlice : size;
            size = (int)Math.Clamp(fitting, least, Math.Min(2 * size, LargestSlice));

            // The next chunk may be a compressed one, which takes rows many times slower.
            if (table.Compression is not null && slice.NextDay != slice.Last.Day)
            {
                size = Math.Min(size, 4 * FirstSlice);
            }
        }
    }

    private async Task<Answer> TryAsync(ValueSlice slice, CancellationToken cancellation)
    {
        await (BeforeSlice?.Invoke(slice, cancellation) ?? Task.CompletedTask).ConfigureAwait(false);
        var isSame = string.Join(" AND ", table.Key.Select(column => $"there.{column} = came.{column}"));
        var script = For(s_merge).Replace("@same@", isSame, StringComparison.Ordinal)
            .Replace("@action@", OnlyCounts ? "SELECT" : "INSERT INTO %1$s SELECT *", StringComparison.Ordinal)
            .Split("@rows@");
        var variables = $"\\set items {{{string.Join(',', slice.Items.Keys)}}}\n\\set writes {!OnlyCounts}\n"
            + $"\\set is_hypertable {table.IsHypertable}\n"
            + FormattableString.Invariant($"\\set first {slice.Earliest}\n\\set next {slice.Latest + 1L}\n");
        ReadOnlyMemory<byte>[] message =
            [Encoding.UTF8.GetBytes(variables + script[0]), slice.Text, Encoding.UTF8.GetBytes(script[1])];
        var answer = (await transaction.AskAsync<Answer>(message, cancellation).ConfigureAwait(false))[^1];
        if (answer.Holders is { } holders && _holders.Add(holders))
        {
            var text = $"The values are waiting for a lock on {table.Name}, held by {holders}. The copy is kept.";
            Operation?.Messages?.Report(new OperationMessage(IsWarning: false, text) { IsNotice = true });
        }

        return answer;
    }

    private string For(string script) => script.Replace("@table@", table.Name, StringComparison.Ordinal);

    private sealed record Answer(long Added, double Seconds, string? Holders);
}
