using ZabbixDR.Engine.Recovery.Copy;
using ZabbixDR.Engine.Recovery.ZabbixUndo.Change;

namespace ZabbixDR.Engine.Recovery.ZabbixUndo;

/// <summary>The first part of an undo: reads the rows of all transactions in one copy, and writes them back.</summary>
internal sealed class UndoConfiguration
{
    private const int MostAttempts = 5;
    private const string ServerNotReloaded =
        "No Zabbix server could be told to reload its configuration. It does so itself every CacheUpdateFrequency. "
        + "If the host was deleted less than that time ago, restart the active Zabbix server. Otherwise, problems that "
        + "still exist may not be reported again.";

    private static readonly TimeSpan s_discoveryRun = TimeSpan.FromSeconds(5);

    private readonly UndoSource _source;
    private readonly IReadOnlyList<UndoPart> _parts;
    private readonly Dictionary<UndoPart, CopyStop[]> _stops;
    private readonly Dictionary<CopyStop, PackedRows[]> _output = [];

    /// <param name="source">The backups and production.</param>
    /// <param name="parts">The transactions, the newest first.</param>
    public UndoConfiguration(UndoSource source, IReadOnlyList<UndoPart> parts)
    {
        (_source, _parts) = (source, parts);
        _stops = parts.ToDictionary(part => part, StopsOf);
        Copy = source.Copy(_stops.Values.SelectMany(stops => stops));
    }

    public TemporaryCopy Copy { get; }

    private ZabbixWriter Writer => _source.Writer;

    /// <summary>All transactions are undone afterwards, or nothing has changed.</summary>
    public async Task RunAsync(CopyPlan plan, Operation operation, CancellationToken cancellation)
    {
        // A server that still knows a host would take its old problems for reported. So it forgets the host first.
        var hasForgotten = await ReloadAsync(operation, cancellation).ConfigureAwait(false);
        await Copy.UseAsync(plan, copy => ReadAsync(copy, cancellation), operation, cancellation).ConfigureAwait(false);
        var results = await WriteAsync(_parts, operation, cancellation).ConfigureAwait(false);
        foreach (var (part, result) in _parts.Zip(results))
        {
            part.Result = result;
        }

        var isWatching = await ReloadAsync(operation, cancellation).ConfigureAwait(false);
        operation.Warn(results.SelectMany(result => result.Warnings).Distinct());
        operation.Warn(hasForgotten && isWatching ? [] : [ServerNotReloaded]);
        try
        {
            await VerifyDiscoveredAsync(operation, cancellation).ConfigureAwait(false);
        }
        catch (DrException failure)
        {
            operation.Warn($"Check in Zabbix that the discovered objects are still there. {failure.Finding}.");
        }

        await UnmonitoredHosts.ReportAsync(Writer, [.. results.SelectMany(one => one.Moved)], operation, cancellation)
            .ConfigureAwait(false);
    }

    /// <summary>Makes the copy, and tells what the undo would write.</summary>
    public async Task<IEnumerable<ZabbixUndoPreview>> PreviewAsync(
        CopyPlan plan, Operation operation, CancellationToken cancellation)
    {
        await Copy.UseAsync(plan, copy => ReadAsync(copy, cancellation), operation, cancellation).ConfigureAwait(false);
        var results = await WriteAsync(_parts, operation, cancellation).ConfigureAwait(false);
        operation.Warn(results.SelectMany(result => result.Warnings).Distinct().Select(text => $"Preview: {text}"));
        return results.SelectMany(result => result.Preview);
    }

    private CopyStop[] StopsOf(UndoPart part)
    {
        var (xid, isWhole) = (part.Mistake.Xid, part.Mistake is ZabbixChange);
        var before = part.Stop(isBefore: true, TransactionRows.ReadOld(Writer.Schema, xid, isWhole));
        return isWhole ? [before, part.Stop(isBefore: false, TransactionRows.ReadNew(Writer.Schema, xid))] : [before];
    }

    private async Task ReadAsync(RecoveredCopy copy, CancellationToken cancellation)
    {
        foreach (var (stop, output) in await copy.ReadAllAsync(cancellation).ConfigureAwait(false))
        {
            _output[stop] = output;
        }

        foreach (var part in _parts.Where(part => _output.ContainsKey(_stops[part][0])))
        {
            part.Source ??= copy.Plan;
        }
    }

    private TransactionRows RowsOf(UndoPart part)
    {
        var output = _stops[part].SelectMany(stop => _output[stop]).ToList();
        return new TransactionRows(output[0], output[1], output.ElementAtOrDefault(2) ?? PackedRows.Of([]));
    }

    // A busy Zabbix locks tables and rows in its own order. After a deadlock, the rows are still at hand.
    private async Task<IReadOnlyList<UndoResult>> WriteAsync(
        IReadOnlyList<UndoPart> parts, Operation operation, CancellationToken cancellation)
    {
        for (var attempt = 1; ; attempt++)
        {
            await WaitForHousekeeper
                .RunAsync(Writer.Deployment, includesExpiry: false, operation.Progress, cancellation)
                .ConfigureAwait(false);
            operation.Show(_source.Options.IsPreview ? "Comparing the configuration" : "Restoring the configuration");
            using var transaction = await Writer.OpenAsync(_source.Options.Copy.TimeLimit, operation, cancellation)
                .ConfigureAwait(false);
            try
            {
                return await new UndoTransaction(transaction, Writer.Schema, _source.Options)
                    .RunAsync([.. parts.Select(part => (part.Mistake, RowsOf(part)))], cancellation)
                    .ConfigureAwait(false);
            }
            catch (DrException failure)
                when (attempt < MostAttempts
                    && failure.ProgramError.Contains("deadlock detected", StringComparison.Ordinal))
            {
                operation.Messages?.Report(new OperationMessage(IsWarning: false, failure.Finding));
            }
        }
    }

    // A long run of discovery can outlast pause-discovery.sql with the wrong filter, and delete what has just come
    // back. The next run has the right filter, so one repeat is enough.
    private async Task VerifyDiscoveredAsync(Operation operation, CancellationToken cancellation)
    {
        var deletions = _parts.Where(part => part is { Mistake.IsOfDiscovery: true, Result.Discovered.Count: > 0 })
            .ToList();
        var lost = await CountLostAsync(deletions, cancellation).ConfigureAwait(false);
        if (lost > 0 && _parts.Any(part => !part.Mistake.IsOfDiscovery))
        {
            await WriteAsync(deletions, operation, cancellation).ConfigureAwait(false);
            await ReloadAsync(operation, cancellation).ConfigureAwait(false);
            lost = await CountLostAsync(deletions, cancellation).ConfigureAwait(false);
        }

        if (lost > 0)
        {
            operation.Warn($"Discovery has deleted {lost} of the restored objects again. Correct or disable its rule, "
                + "and repeat the command.");
        }
    }

    private async Task<int> CountLostAsync(List<UndoPart> deletions, CancellationToken cancellation)
    {
        if (deletions.Count == 0)
        {
            return 0;
        }

        await Clock.DelayAsync(s_discoveryRun, cancellation).ConfigureAwait(false);
        var queries =
            from kind in (string[])["host", "item", "trigger", "graph"]
            let ids = deletions.SelectMany(part => part.Result.Discovered.GetValueOrDefault(kind, []))
            select $"SELECT id::text FROM unnest('{{{string.Join(',', ids)}}}'::bigint[]) id "
                + $"WHERE NOT EXISTS (SELECT FROM {Writer.Schema.Quoted}.{kind}s WHERE {kind}id = id)";
        var lost = await Writer.SelectAsync(string.Join(" UNION ALL ", queries), cancellation).ConfigureAwait(false);
        return lost.Count;
    }

    private Task<bool> ReloadAsync(Operation operation, CancellationToken cancellation) =>
        ReloadZabbixServer.RunAsync(Writer.Deployment, operation.Permit, cancellation);
}
