using ZabbixDR.Engine.Runs.Plans;

namespace ZabbixDR.Engine.Recovery.ZabbixUndo.Change;

/// <summary>Takes back transactions of Zabbix together, and keeps all others.</summary>
/// <remarks>
/// PostgreSQL shows either the old rows of a transaction or its new ones. So the copy is read just before each commit,
/// and just after it.
/// </remarks>
public static class UndoChange
{
    /// <summary>Finds the transactions, and verifies that a node can make their copy. Changes nothing.</summary>
    /// <returns>The undo; null if all of several transactions are left out.</returns>
    /// <exception cref="DrException">
    /// <c>HostNameTaken</c>, <c>VisibleNameTaken</c>, <c>ValuesWithoutItem</c>, and those of
    /// <see cref="ChangeErrors"/>, <see cref="ZabbixWriter"/> and <see cref="UndoSource"/>.
    /// </exception>
    public static async Task<ZabbixUndo<ZabbixChangeUndo>?> PrepareAsync(
        DeploymentSession deployment, IReadOnlyList<ChangeTarget> targets, UndoOptions options,
        IProgress<OperationProgress>? progress, IProgress<OperationMessage>? messages, CancellationToken cancellation)
    {
        options.RequireValid();
        var clock = ElapsedTimer.StartNew();
        progress?.Report(new OperationProgress("Reading Zabbix's audit log"));
        var writer = await ZabbixWriter.FindAsync(deployment, cancellation).ConfigureAwait(false);
        await writer.RequireSafeAsync(cancellation).ConfigureAwait(false);
        var (source, parts) = await new DescribeChanges(writer, options, messages)
            .RunAsync(targets, progress, cancellation).ConfigureAwait(false);
        if (parts.Count == 0)
        {
            return null;
        }

        var changes = parts.Where(part => part.HasConfiguration).Select(ChangeOf).ToList();
        var renames = await RequirePossibleAsync(source, changes, cancellation).ConfigureAwait(false);
        if (changes.Count == 0)
        {
            await RequireItemsAsync(source, parts.Select(ChangeOf), cancellation).ConfigureAwait(false);
        }

        var keepsPeriod = options.IsValuesOnly && await LaterChanges
            .IsPeriodInForceAsync(writer, parts.Select(ChangeOf), cancellation).ConfigureAwait(false);
        foreach (var warning in UndoWarnings.Of(parts, keepsPeriod))
        {
            messages?.Report(new OperationMessage(IsWarning: true, warning));
        }

        var mayHaveValues = changes.Exists(change => change.MayHaveLostValues);
        var downtime = new UndoDowntime(changes.Sum(change => Math.Max(change.Entries.Count, change.MostRows)));
        return await new ZabbixUndo<ZabbixChangeUndo>(source, parts, (part, time) => ResultOf(writer, part, time))
            .PlanAsync(
                copy => Ask(parts, changes, downtime, [renames, .. copy]), downtime, mayHaveValues, clock, cancellation)
            .ConfigureAwait(false);
    }

    // Refuses what production alone can tell, and returns the hosts that will be renamed.
    private static async Task<QuestionPart> RequirePossibleAsync(
        UndoSource source, List<ZabbixChange> changes, CancellationToken cancellation)
    {
        var (writer, options, _) = source;
        if (options.IsPreview)
        {
            return new("Renames");
        }

        if (!options.Overwrites)
        {
            await LaterChanges.RequireNoneAsync(writer, changes, cancellation).ConfigureAwait(false);
        }

        // The undo of a newer change may free a name. From there on, only the transaction itself can tell.
        var deletions = changes.TakeWhile(change => !change.MayHaveTakenName).SelectMany(change => change.DeletedHosts);
        var wal = new HostsInWal(writer.Deployment, writer.Schema.Name, null, null);
        var find = new FindHostMistakes(writer.Primary, writer.Server, writer.Schema, wal, null) { Options = options };
        await find.RequireFreeNamesAsync([.. deletions], cancellation).ConfigureAwait(false);
        return find.Renames;
    }

    // Each named item must exist. Of the items and hosts in the audit log, one is enough.
    private static async Task RequireItemsAsync(
        UndoSource source, IEnumerable<ZabbixChange> changes, CancellationToken cancellation)
    {
        var (writer, named) = (source.Writer, source.Options.Items);
        var logged = changes.SelectMany(change => change.Entries.Concat(change.Cleared))
            .ToLookup(one => one.Entry.Resource, one => one.Entry.ResourceId ?? 0);
        var (items, hosts) = named.Count > 0
            ? (named, [])
            : (logged[ZabbixAuditResource.Item], logged[ZabbixAuditResource.Host]);
        var query = $"{Missing("host", hosts)} UNION ALL {Missing("item", items)}";
        var missing = await writer.SelectAsync(query, cancellation).ConfigureAwait(false);
        if (missing.Count > 0 && (named.Count > 0 || missing.Count == items.Count() + hosts.Count()))
        {
            throw HostErrors.ValuesWithoutItem(NameList.Of(missing, most: 5));
        }

        string Missing(string kind, IEnumerable<long> ids) =>
            $"SELECT '{kind} ' || id FROM unnest('{{{string.Join(',', ids)}}}'::bigint[]) id "
            + $"WHERE NOT EXISTS (SELECT FROM {writer.Schema.Quoted}.{kind}s WHERE {kind}id = id)";
    }

    private static ZabbixChange ChangeOf(UndoPart part) => (ZabbixChange)part.Mistake;

    private static IReadOnlyList<string> ActionsOf(UndoPart part) =>
        part.HasConfiguration ? ChangeOf(part).Actions : [ChangeOf(part).ValuesAction];

    private static UserQuestion Ask(
        List<UndoPart> parts, List<ZabbixChange> changes, UndoDowntime downtime, QuestionPart[] copy)
    {
        var users = parts.Select(ChangeOf).SelectMany(change => change.Entries.Concat(change.Cleared))
            .Select(one => one.Entry.User).Distinct().ToList();
        var whose = users.Count > 0 ? $" of {NameList.Of(users, most: 3)}" : "";
        var (headline, question, these) = parts is [var only]
            ? ($"Undo transaction {only.Mistake.Xid}{whose}, at", "Undo it?", "this transaction")
            : ($"Undo {parts.Count} transactions{whose}, the first at", "Undo them?", "these transactions");

        // Thirty deletions of one host each read as one deletion of thirty hosts.
        var together = changes.GroupBy(change => change.Entries.Count == 0)
            .Select(same => new ZabbixChange(0, [.. same.SelectMany(change => change.Entries)])).ToList();
        var actions = ZabbixChange.ActionsOf(changes)
            .Union(parts.Where(part => !part.HasConfiguration).SelectMany(ActionsOf));
        var access = together.SelectMany(change => change.Access).Select(who => $"will work again: {who}");
        var details = parts.Select(
            part => $"{part.Mistake.Xid}, at {part.Path.CommittedAt:u}: "
                + string.Join(
                    "; ", part.HasConfiguration ? ZabbixChange.ActionsOf([ChangeOf(part)]) : ActionsOf(part)));
        var essentials = changes.Count == 0
            ? QuestionPart.Essentials("nothing", "all other values", PlanOutline.NoDowntime, "none: added values stay")
            : QuestionPart.Essentials(
                $"what {these} changed", "all later changes, unless -Force overwrites a conflict",
                downtime.Text,
                "a failure before the commit changes nothing. Afterwards, you can repeat the change in Zabbix");
        return new($"{headline} {parts[^1].Path.CommittedAt:u}", question)
        {
            Details = parts.Count > 1 ? string.Join('\n', details) : null,
            Parts =
            [
                new("Does", [.. actions]) { Lines = 7 },
                new("Beware", [.. access, .. UndoWarnings.OfStoragePeriod(parts)]),
                .. copy,
                .. essentials,
            ],
        };
    }

    private static ZabbixChangeUndo ResultOf(ZabbixWriter writer, UndoPart part, TimeSpan elapsed) => new()
    {
        Transaction = part.Mistake.Xid,
        Actions = part switch
        {
            { Result.Rows: > 0 } => ActionsOf(part),
            { ValuesAdded: > 0 } => [ChangeOf(part).ValuesAction],
            _ => [],
        },
        Restored = part.Result.Rows - part.Result.Reverted - part.Result.Removed,
        Reverted = part.Result.Reverted,
        Removed = part.Result.Removed,
        Hosts = part.Result.Owners,
        Renamed = [.. part.Result.Renamed.Values],
        Values = part.ValuesFound,
        ValuesAdded = part.ValuesAdded,
        Set = part.Source!.Path.Set.Label,
        Node = writer.Primary.Name,
        CopyNode = part.Source.Unit.Place.Node.Name,
        Elapsed = elapsed,
    };
}
