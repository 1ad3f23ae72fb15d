using ZabbixDR.Engine.Backups;
using ZabbixDR.Engine.Recovery.Targets;
using ZabbixDR.Engine.Recovery.Targets.Transactions;
using ZabbixDR.Engine.Recovery.ZabbixUndo.Values;
using ZabbixDR.Engine.Zabbix;

namespace ZabbixDR.Engine.Recovery.ZabbixUndo;

/// <summary>
/// Undoes the deletion of Zabbix hosts or templates, or the unlinking of a template: puts back the rows that the
/// transaction deleted for them, the links that it removed, and the values that Zabbix has deleted since.
/// </summary>
/// <remarks>
/// The copy is recovered to just before the commit of that transaction. All its changes are replayed by then, and count
/// for nothing. But each row that it deleted has its number (xmax), so the copy tells which rows they are.
/// </remarks>
public static class RestoreHost
{
    /// <summary>Finds the transactions, and verifies that a node can make their copy. Changes nothing.</summary>
    /// <exception cref="DrException">
    /// <c>NothingToRestore</c>, those of <see cref="FindHostMistakes"/>, <see cref="ZabbixWriter"/> and
    /// <see cref="UndoSource"/>.
    /// </exception>
    public static async Task<ZabbixUndo<ZabbixHostRestore>> PrepareAsync(
        DeploymentSession deployment, HostRequest request, UndoOptions options, IProgress<OperationProgress>? progress,
        IProgress<OperationMessage>? messages, CancellationToken cancellation)
    {
        options.RequireValid();
        var clock = ElapsedTimer.StartNew();
        progress?.Report(new OperationProgress("Reading Zabbix's audit log"));
        var writer = await ZabbixWriter.FindAsync(deployment, cancellation).ConfigureAwait(false);
        var wal = new HostsInWal(deployment, writer.Schema.Name, progress, messages);
        var find = new FindHostMistakes(writer.Primary, writer.Server, writer.Schema, wal, messages)
        {
            Options = options,
            Earliest = request.TakesAllMatches
                ? await FindEarliestAsync(deployment, cancellation).ConfigureAwait(false)
                : default,
        };
        var mistakes = request.Transactions.Count > 0
            ? await DescribeAsync(find, request, messages, cancellation).ConfigureAwait(false)
            : await find.ByNamesAsync(request.Names, request.TakesAllMatches, cancellation).ConfigureAwait(false);
        await writer.RequireSafeAsync(cancellation).ConfigureAwait(false);
        var targets =
            from mistake in mistakes
            let given = request.Transactions.FirstOrDefault(one => one.Xid == mistake.Xid)
            select (given ?? new ChangeTarget(mistake.Xid, null, null)) with { Time = mistake.Time };
        var (source, paths) = await UndoSource.FindAsync(writer, options, [.. targets], progress, cancellation)
            .ConfigureAwait(false);
        var parts = new List<UndoPart>();
        foreach (var (mistake, path) in mistakes.Zip(paths).OrderByDescending(one => one.Second.At))
        {
            // Without a time, neither the audit log nor a search has shown that it is the right kind of transaction.
            var found = mistake.Time is null && path.CommittedAt is { } time
                ? await wal.FindAsync(mistake.Xid, time, path.Timeline, cancellation).ConfigureAwait(false)
                : null;
            var isOfDiscovery = new DiscoveryDeletions(writer.Tables).DeletedOnlyDiscovered(found);
            if (!wal.LostNothing(found))
            {
                parts.Add(PartOf(source, mistake with { IsOfDiscovery = isOfDiscovery }, path));
            }
            else if (mistakes.Count > 1)
            {
                messages?.Report(new(true, $"Transaction {mistake.Xid} is left out: it deleted no host."));
            }
        }

        mistakes = parts.Count > 0
            ? [.. mistakes.IntersectBy(parts.Select(part => part.Mistake.Xid), mistake => mistake.Xid)]
            : throw HostErrors.NothingToRestore(mistakes[^1].Xid);
        if (!options.IsValuesOnly && parts.Exists(part => part.Mistake.IsOfDiscovery))
        {
            messages?.Report(new OperationMessage(IsWarning: true, HostErrors.DiscoveryDeletesAgain));
        }

        QuestionPart[] notes = [find.Namesakes, find.Renames];
        var deletions = mistakes.SelectMany(mistake => mistake.Deletions).ToList();
        var objects = deletions.Count == 0 || options.IsValuesOnly
            ? 0
            : await new AuditLog(writer.Primary, writer.Server, writer.Schema)
                .EstimateObjectsAsync(deletions, cancellation).ConfigureAwait(false);
        var downtime = new UndoDowntime(objects);
        return await new ZabbixUndo<ZabbixHostRestore>(source, parts, (part, time) => ResultOf(writer, part, time))
            .PlanAsync(
                copy => Ask(source, mistakes, downtime, [.. notes, .. copy]), downtime, mayHaveValues: true, clock,
                cancellation)
            .ConfigureAwait(false);
    }

    private static async Task<DateTimeOffset> FindEarliestAsync(
        DeploymentSession deployment, CancellationToken cancellation)
    {
        var windows = await ReadRecoveryWindows
            .RunAsync(deployment, null, ReadRepositories.DefaultTimeLimit, cancellation).ConfigureAwait(false);
        return windows.Windows.SelectMany(windows.SetsOf).Select(set => set.StoppedAt).DefaultIfEmpty().Min();
    }

    // Of several transactions, some may have been undone before.
    private static async Task<IReadOnlyList<HostMistake>> DescribeAsync(
        FindHostMistakes find, HostRequest request, IProgress<OperationMessage>? messages,
        CancellationToken cancellation)
    {
        var mistakes = new List<HostMistake>();
        foreach (var xid in request.Transactions.Select(one => one.Xid).Distinct())
        {
            try
            {
                mistakes.Add(await find.ByTransactionAsync(xid, request.Names, cancellation).ConfigureAwait(false));
            }
            catch (DrException done)
                when (done.Id == nameof(HostErrors.NothingToRestore) && request.Transactions.Count > 1)
            {
                messages?.Report(new OperationMessage(true, $"Transaction {xid} is left out: its hosts are back."));
            }
        }

        return mistakes.Count > 0 ? mistakes : throw HostErrors.NothingToRestore(request.Transactions[^1].Xid);
    }

    private static UndoPart PartOf(UndoSource source, HostMistake mistake, RecoveryPath path)
    {
        if (!source.Options.IsValuesOnly)
        {
            return new UndoPart(mistake, path);
        }

        var hosts = mistake.Deletions.Select(entry => entry.ResourceId ?? 0);
        return new UndoPart(mistake, path)
        {
            HasConfiguration = false,
            Values = ValueSelection.OfChangedItems(source.Writer.Schema, mistake.Xid, hosts),
            Result = new UndoResult { Hosts = [.. mistake.Deletions.Select(entry => entry.Name)] },
        };
    }

    private static UserQuestion Ask(
        UndoSource source, IReadOnlyList<HostMistake> mistakes, UndoDowntime downtime, QuestionPart[] copy)
    {
        var deletions = mistakes.SelectMany(mistake => mistake.Deletions).ToList();
        var actions = mistakes.Where(mistake => mistake.Deletions.Count == 0).Select(mistake => mistake.Action);
        actions = deletions.Count > 0 ? actions.Prepend(FindHostMistakes.BringBack(deletions)) : actions;
        var names = HostMistake.List(deletions.Select(entry => entry.Name).DefaultIfEmpty("the restored items"));
        var headline = source.Options.IsValuesOnly
            ? $"Bring back the missing values of {names}"
            : string.Join(". ", actions.Distinct());
        var before = mistakes switch
        {
            [{ Time: { } time } only] => $"transaction {only.Xid}, at {time:u}",
            [var only] => $"transaction {only.Xid}",
            _ => $"{mistakes.Count} transactions: {NameList.Of(mistakes.Select(one => $"{one.Xid}"), most: 5)}",
        };
        var rollback = source.Options.IsValuesOnly
            ? "none: added values stay"
            : "a failure before the commit changes nothing. Afterwards, you can delete them in Zabbix";
        var details = deletions.Select(entry => $"{entry.Time:u} {entry.User} deleted {entry.Name}");
        return new(headline, "Bring them back?")
        {
            Details = mistakes.Count > 1 ? string.Join('\n', details) : null,
            Parts =
            [
                new("Before", before),
                .. copy,
                new("Into", $"database {source.Writer.Server.Database} on {source.Writer.Primary.Name}"),
                .. QuestionPart.Essentials("nothing", "all later changes", downtime.Text, rollback),
            ],
        };
    }

    private static ZabbixHostRestore ResultOf(ZabbixWriter writer, UndoPart part, TimeSpan elapsed) => new()
    {
        Hosts = part.Result.Hosts,
        Relinked = part.Result.Relinked,
        Renamed = [.. part.Result.Renamed.Values],
        Rows = part.Result.Rows,
        Values = part.ValuesFound,
        ValuesAdded = part.ValuesAdded,
        Transaction = part.Mistake.Xid,
        Set = part.Source!.Path.Set.Label,
        Node = writer.Primary.Name,
        CopyNode = part.Source.Unit.Place.Node.Name,
        Elapsed = elapsed,
    };
}
