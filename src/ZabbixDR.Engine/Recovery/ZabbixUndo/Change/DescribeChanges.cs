using ZabbixDR.Engine.Recovery.Targets.Transactions;
using ZabbixDR.Engine.Recovery.ZabbixUndo.Values;
using ZabbixDR.Engine.Zabbix;

namespace ZabbixDR.Engine.Recovery.ZabbixUndo.Change;

/// <summary>Tells from the audit log and the WAL what some transactions did, and finds them in the archive.</summary>
internal sealed class DescribeChanges(ZabbixWriter writer, UndoOptions options, IProgress<OperationMessage>? messages)
{
    private readonly HostsInWal _wal = new(writer.Deployment, writer.Schema.Name, null, null);
    private readonly List<(ZabbixChange Change, PgWalTransaction? Found)> _leftOut = [];

    /// <returns>Those that have something to undo, the newest first.</returns>
    /// <exception cref="DrException">
    /// <c>ChangeOnlyCreates</c>, <c>ChangeWithoutConfiguration</c>, <c>ChangeIncomplete</c>.
    /// </exception>
    public async Task<(UndoSource Source, List<UndoPart> Parts)> RunAsync(
        IReadOnlyList<ChangeTarget> targets, IProgress<OperationProgress>? progress, CancellationToken cancellation)
    {
        var log = await new AuditLog(writer.Primary, writer.Server, writer.Schema)
            .WithDetailsAsync([.. targets.Select(one => (one.Xid, one.Time))], cancellation).ConfigureAwait(false);
        var changes = new List<Logged>();
        foreach (var target in targets.DistinctBy(one => (one.Xid, one.Timeline ?? writer.Timeline)))
        {
            // Another timeline has other transactions with the same numbers. The search has told them apart.
            var entries = (target.Timeline ?? writer.Timeline) == writer.Timeline && log.Contains(target.Xid)
                ? log[target.Xid].ToList()
                : [.. target.Found?.Audit.Select(entry => new DetailedAuditEntry(entry, "")) ?? []];
            var time = target.Time ?? entries.Max(one => (DateTimeOffset?)one.Entry.Time);
            changes.Add(new(target with { Time = time }, new ZabbixChange(target.Xid, entries), entries.Count > 0));
        }

        changes.RemoveAll(one => !NeedsWal(one) && IsLeftOut(one, targets.Count));
        var (source, paths) = await UndoSource
            .FindAsync(writer, options, changes.ConvertAll(one => one.Target), progress, cancellation)
            .ConfigureAwait(false);
        var parts = new List<UndoPart>();
        var undone = new List<PgWalTransaction?>();
        foreach (var (logged, path) in changes.Zip(paths))
        {
            var found = NeedsWal(logged) && path.CommittedAt is { } time
                ? await _wal.FindAsync(logged.Change.Xid, time, path.Timeline, cancellation).ConfigureAwait(false)
                : logged.Target.Found;

            // The WAL alone has no entries.
            found = found is null || logged.Target.Found is not null
                ? found
                : found with { Audit = [.. logged.Change.Entries.Select(entry => entry.Entry)] };
            var one = logged with { Target = logged.Target with { Found = found } };
            if (!IsLeftOut(one, targets.Count))
            {
                var hasConfiguration = !options.IsValuesOnly && HasConfiguration(one);
                var change = new DiscoveryDeletions(writer.Tables).DeletedOnlyDiscovered(found)
                    ? one.Change with { IsOfDiscovery = true }
                    : one.Change;
                var tables = (found?.Changes ?? [])
                    .Where(table => writer.Tables.NameOf(table) is { } name && TableKinds.IsConfiguration(name))
                    .ToList();
                change = change with
                {
                    Tables = [.. tables.Select(table => writer.Tables.NameOf(table)!).Distinct()],
                    MostRows = tables.Max(table => (long?)table.Updated + Math.Max(table.Inserted, table.Deleted)) ?? 0,
                };
                var values = ValuesOf(one);
                change = change with { MayBeOfValues = values is not null, DeletedRows = found?.Deleted ?? 0 };
                parts.Add(new(change, path) { HasConfiguration = hasConfiguration, Values = values });
                undone.Add(found);
            }
        }

        LeftOutChanges.RequireHarmless(_leftOut, undone.OfType<PgWalTransaction>(), writer.Tables);
        _leftOut.ForEach(one => messages?.Report(new(IsWarning: true, ChangeErrors.LeftOut(one.Change))));
        return (source, [.. parts.OrderByDescending(part => part.Path.At)]);
    }

    // Low-level discovery logs in a transaction of its own, and the housekeeper logs nothing.
    private static bool NeedsWal(Logged one) => one.Target.Found is null
        && (!one.HasEntries || one.Change.Entries is [{ Entry.User: DiscoveryDeletions.Server }, ..]);

    private bool IsLeftOut(Logged one, int transactions)
    {
        if (ValuesOf(one) is not null || HasConfiguration(one))
        {
            return false;
        }

        var change = one.Change with { DeletedRows = one.Target.Found?.Deleted ?? 0 };
        var refusal = ChangeErrors.ChangeWithoutConfiguration(change);
        refusal = options.SkipsValues ? refusal.With("If it deleted values, omit -SkipValues.") : refusal;
        _leftOut.Add(transactions > 1 ? (change, one.Target.Found) : throw refusal);
        return true;
    }

    // Most transactions of a running server write only values and events, and a copy would tell no more.
    private static bool HasConfiguration(Logged one) => (one.Change, one.Target.Found) switch
    {
        (_, { IsPartial: false } found)
            when DeletedValues.IsWithoutConfiguration(found) => false,
        ({ OnlyCreated: { } what }, _) => throw ChangeErrors.ChangeOnlyCreates(one.Change.Xid, what),
        ({ Entries: [] }, { IsDestructive: true } or { Housekeeping: not PgHousekeeping.None }) => false,
        ({ Entries: [] }, _) => !one.HasEntries,
        _ => true,
    };

    private ValueSelection? ValuesOf(Logged one)
    {
        var found = one.Target.Found;
        var deleted = found is null or { IsDestructive: true } ? [] : DeletedValues.In(found, writer.Tables);
        var tables = found is { IsPartial: false } && deleted.Count > 0
            ? DeletedValues.TablesOf([found], writer.Tables)
            : null;
        var files = DeletedValues.DroppedChunks(found, writer.Tables);

        // With -ValuesOnly, no restored items tell that the transaction was one of the configuration.
        var isOfItems = options.IsValuesOnly && found is not null
            && found.Changes.Select(writer.Tables.NameOf).OfType<string>().Any(TableKinds.IsConfiguration);
        var unnamed = one.HasEntries || isOfItems ? [] : DeletedValues.UnnamedFiles(found, writer.Tables);
        return options switch
        {
            { SkipsValues: true } => null,
            { Items: [_, ..] items } =>
                ValueSelection.Of(items) with { MakesChunks = true, IsOfDrop = files is not [] },
            _ when files is not [] => ValueSelection.Dropped(files),
            _ when one.Change.Cleared is [_, ..] cleared =>
                ValueSelection.Of(cleared.Select(item => item.Entry.ResourceId ?? 0)) with { Tables = tables },
            _ when unnamed.Count > 0 && deleted.Count == 0 => ValueSelection.DeletedFrom(unnamed),
            _ when deleted.Count > 0 && (unnamed.Count > 0 || !HasConfiguration(one)) =>
                ValueSelection.Deleted(DeletedValues.AtLeast(deleted)) with
                {
                    Tables = tables,
                    IsOfUnnamedFiles = unnamed.Count > 0,
                },
            { IsValuesOnly: true } when HasConfiguration(one) =>
                ValueSelection.OfChangedItems(writer.Schema, one.Change.Xid, []),
            _ => null,
        };
    }

    private sealed record Logged(ChangeTarget Target, ZabbixChange Change, bool HasEntries);
}
