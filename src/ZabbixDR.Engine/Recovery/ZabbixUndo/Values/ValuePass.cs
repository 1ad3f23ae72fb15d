using ZabbixDR.Engine.Recovery.Copy;
using ZabbixDR.Engine.Recovery.Copy.Space;
using ZabbixDR.Engine.Zabbix;

namespace ZabbixDR.Engine.Recovery.ZabbixUndo.Values;

/// <summary>Reads one table's values from a copy, and compares them with production slice by slice.</summary>
/// <param name="source">The backups and production.</param>
/// <param name="primary">The primary's node, for changes.</param>
/// <param name="operation">Receives the progress and warnings.</param>
internal sealed class ValuePass(UndoSource source, IChangingNode primary, RecoveredCopy copy, Operation operation)
{
    private readonly ExistingItems _items = new(source.Writer.SelectAsync, source.Writer.Schema);

    /// <summary>The most text in one slice, in bytes.</summary>
    public long SliceText { get; set; } = ValueMerge.LargestText;

    /// <summary>Adds the missing values. Without a guard, they are only counted.</summary>
    public async Task<List<OutputReading>> RunAsync(
        IGrouping<ValueTable, CopyOutput> table, DiskGuard? guard,
        Func<OutputReading, ValueSlice, long, CancellationToken, Task> afterSlice, CancellationToken cancellation)
    {
        var readings = table.Select(one => new OutputReading(one, new ValueReader(
            (offset, count, stop) => copy.ReadAsync(one.Stop, one.Script, offset, count, stop),
            one.Table,
            _items.ContainsAsync))).ToDictionary(one => one.Reader);
        using var transaction = new CopyTransaction(primary, source.Writer.Server, source.Options.Copy.TimeLimit, null);
        var merge = new ValueMerge(transaction, source.Writer.Schema, table.Key)
        {
            Operation = operation,
            OnlyCounts = guard is null,
            SliceText = SliceText,
            BeforeSlice = guard is null ? null : (one, stop) => guard.BeforeSliceAsync(one.BytesOf(one.Rows), stop),
            AfterSlice = (reader, slice, added, stop) => afterSlice(readings[reader], slice, added, stop),
        };
        await merge.RunAsync(readings.Keys, cancellation).ConfigureAwait(false);
        return [.. readings.Values];
    }
}

/// <summary>The rows of one table that a script of the copy has printed for one transaction.</summary>
internal sealed record CopyOutput(UndoPart Part, CopyStop Stop, int Script, ValueTable Table);

/// <summary>How far a pass has come in one output.</summary>
internal sealed class OutputReading(CopyOutput output, ValueReader reader)
{
    private long _counted;

    public CopyOutput Output => output;

    public ValueReader Reader => reader;

    /// <summary>The times of the values whose chunks may still have to be compressed.</summary>
    public (long First, long Last)? Times { get; set; }

    // Production knows no ratio if it has lost all compressed chunks.
    public CompressionPolicy? WithRatio(CompressionPolicy? policy) =>
        policy is null ? null : policy with { Ratio = Math.Min(policy.Ratio, reader.Ratio ?? 1) };

    public void CountFound()
    {
        output.Part.ValuesFound += reader.Rows - _counted;
        _counted = reader.Rows;
    }
}
