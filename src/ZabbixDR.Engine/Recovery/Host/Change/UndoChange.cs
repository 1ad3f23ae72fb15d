using ZabbixDR.Engine.Deployment;
using ZabbixDR.Engine.Nodes;
using ZabbixDR.Engine.Recovery.Copy;
using ZabbixDR.Engine.Recovery.Copy.Drill;
using ZabbixDR.Engine.Recovery.Targets.Transactions;
using ZabbixDR.Engine.Runs.Plans;
using ZabbixDR.Engine.Zabbix;

namespace ZabbixDR.Engine.Recovery.Host.Change;

/// <summary>Takes back one transaction of Zabbix's configuration, and keeps all later ones.</summary>
/// <remarks>
/// PostgreSQL shows either the old rows of a transaction or its new ones. So two copies are made, one after the other:
/// from just after the commit, and from just before it.
/// </remarks>
public sealed class UndoChange
{
    private readonly ZabbixWriter _writer;
    private readonly ZabbixChange _change;
    private readonly RunDrill _before;
    private readonly RunDrill _after;
    private readonly TimeSpan _preparation;

    private UndoChange(
        ZabbixWriter writer, ZabbixChange change, RunDrill before, RunDrill after, TimeSpan preparation) =>
        (_writer, _change, _before, _after, _preparation) = (writer, change, before, after, preparation);

    /// <summary>The question before it.</summary>
    public UserQuestion Question
    {
        get
        {
            var time = _before.Script.Path.CommittedAt ?? _before.Script.Request.Near;
            var user = _change.Entries is [var first, ..] ? $" of {first.Entry.User}" : "";
            return new($"Undo transaction {_change.Xid}{user}{(time is null ? "" : $", at {time:u}")}", "Undo it?")
            {
                Parts =
                [
                    new("Does", _change.Actions) { Lines = 7 },
                    new("Beware", [.. _change.Access.Select(access => $"works again: {access}")]),
                    new("From", $"{_before.Set}, restored twice on {_before.Node.Name} as a temporary instance"),
                    .. QuestionPart.Essentials(
                        "what this transaction changed",
                        "all later changes, unless -Force overwrites a conflict",
                        PlanOutline.NoDowntime,
                        "until it commits; then repeat the change in Zabbix"),
                ],
            };
        }
    }

    /// <summary>Finds the transactions, and verifies that a node can make their copies. Changes nothing.</summary>
    /// <returns>An undo for each transaction, the newest first.</returns>
    /// <exception cref="DrException">
    /// <c>ChangeOnlyCreates</c>, <c>ChangeWithoutConfiguration</c>, <c>HostNameTaken</c>, <c>VisibleNameTaken</c>,
    /// and those of <see cref="ZabbixWriter"/>.
    /// </exception>
    public static async Task<IReadOnlyList<UndoChange>> PrepareAsync(
        DeploymentSession deployment, IReadOnlyList<ChangeTarget> targets, DrillRequest copy,
        IProgress<OperationProgress>? progress, IProgress<OperationMessage>? messages, CancellationToken cancellation)
    {
        var clock = ElapsedTimer.StartNew();
        progress?.Report(new OperationProgress("Reading Zabbix's audit log"));
        var writer = await ZabbixWriter.FindAsync(deployment, cancellation).ConfigureAwait(false);
        await writer.RequireSafeAsync(cancellation).ConfigureAwait(false);

        // Each transaction needs two copies, and listing the archive or searching its WAL can take minutes. So all
        // copies are planned on one reading.
        var reads = new SharedReads();
        await using var ending = reads.ConfigureAwait(false);
        var undos = new List<(UndoChange Undo, PgLsn? Commit)>();
        foreach (var target in targets.DistinctBy(one => (one.Xid, one.Timeline ?? writer.Timeline)))
        {
            if (await DescribeAsync(writer, target, cancellation).ConfigureAwait(false) is not { } change)
            {
                // The transactions of a user include the logins.
                var left = targets.Count > 1
                    ? $"Transaction {target.Xid} is left out: it changed nothing in Zabbix's configuration."
                    : throw ChangeErrors.ChangeWithoutConfiguration(target.Xid);
                messages?.Report(new OperationMessage(IsWarning: true, left));
                continue;
            }

            progress?.Report(new OperationProgress($"Finding transaction {target.Xid} in the archive"));
            var time = target.Found?.Time ?? change.Entries.Select(one => (DateTimeOffset?)one.Entry.Time).Max();
            var request = copy with { Timeline = target.Timeline, Commit = target.Found?.Lsn };
            var before = await PrepareCopyAsync(isBefore: true).ConfigureAwait(false);
            var after = await PrepareCopyAsync(isBefore: false).ConfigureAwait(false);
            undos.Add((new UndoChange(writer, change, before, after, clock.Elapsed), before.Script.Path.At));
            clock.Restart();

            Task<RunDrill> PrepareCopyAsync(bool isBefore) =>
                reads.Start(() => writer.PrepareCopyAsync(request, target.Xid, time, isBefore, cancellation));
        }

        var ordered = undos.OrderByDescending(one => one.Commit).ThenByDescending(one => one.Undo._change.Xid)
            .Select(one => one.Undo).ToList();

        // The undo of a newer change may free a name. From there on, only the transaction itself can tell.
        var deletions = ordered.Select(undo => undo._change).TakeWhile(change => !change.MayHaveTakenName)
            .SelectMany(change => change.DeletedHosts);
        await new FindHostMistakes(writer.Primary, writer.Server, writer.Schema, WalOf(writer), messages)
            .RequireFreeNamesAsync([.. deletions], cancellation).ConfigureAwait(false);
        return ordered;
    }

    /// <summary>Undoes it. All of it is undone afterwards, or nothing has changed.</summary>
    /// <param name="overwrites">Whether a later change of the same field is overwritten.</param>
    /// <param name="permit">The user's confirmation.</param>
    /// <param name="progress">Receives the progress.</param>
    /// <param name="messages">Receives warnings.</param>
    /// <param name="cancellation">Ends it. The copy is removed, and production is not changed.</param>
    /// <exception cref="DrException">Those of <see cref="ChangeErrors"/> and <see cref="ZabbixWriter"/>.</exception>
    public async Task<ZabbixChangeUndo> RunAsync(
        bool overwrites, ChangePermit permit, IProgress<OperationProgress>? progress,
        IProgress<OperationMessage>? messages, CancellationToken cancellation)
    {
        var clock = ElapsedTimer.StartNew();
        var (_, rows) = await new TemporaryCopy(_writer.Deployment, _after)
            .UseAsync(permit, ReadAsync, progress, messages, cancellation).ConfigureAwait(false);
        using var newRows = rows;
        var undo = new ChangeTransaction(_change, newRows, overwrites);
        var (drill, result) = await _writer
            .WriteAsync(_before, undo.FillAsync, permit, progress, messages, cancellation).ConfigureAwait(false);
        return new ZabbixChangeUndo
        {
            Transaction = _change.Xid,
            Actions = result.Rows > 0 ? _change.Actions : [],
            Restored = result.Rows - result.Reverted - result.Removed,
            Reverted = result.Reverted,
            Removed = result.Removed,
            Values = result.Values,
            Set = drill.Set,
            Node = _writer.Primary.Name,
            CopyNode = drill.Node,
            Elapsed = _preparation + clock.Elapsed,
        };

        async Task<MemoryStream> ReadAsync(DatabaseCopy database)
        {
            var (copy, schema, _) = await _writer.OpenAsync(database, cancellation).ConfigureAwait(false);
            return await ChangeTransaction.ReadNewRowsAsync(copy, schema, _change.Xid, cancellation)
                .ConfigureAwait(false);
        }
    }

    // Null for a transaction that is known to have changed no configuration.
    private static async Task<ZabbixChange?> DescribeAsync(
        ZabbixWriter writer, ChangeTarget target, CancellationToken cancellation)
    {
        // Another timeline has other transactions with the same numbers. The search has told them apart.
        var logged = (target.Timeline ?? writer.Timeline) == writer.Timeline
            ? await new AuditLog(writer.Primary, writer.Server, writer.Schema)
                .WithDetailsAsync(target.Xid, target.Found?.Time, cancellation).ConfigureAwait(false)
            : [];
        var found = target.Found?.Audit.Select(entry => new DetailedAuditEntry(entry, "")) ?? [];
        List<DetailedAuditEntry> entries = [.. logged.Count > 0 ? logged : found];
        var change = new ZabbixChange(target.Xid, entries);

        // Low-level discovery logs in a transaction of its own. Only the WAL tells that from the server's other work.
        var dumped = target.Found is null && change.Entries is [{ Entry.User: DiscoveryDeletions.Server } first, ..]
            ? await WalOf(writer).FindAsync(target.Xid, first.Entry.Time, null, cancellation).ConfigureAwait(false)
            : target.Found;
        return change switch
        {
            _ when dumped is not null && HasOnlyRecords(dumped) => null,
            { OnlyCreated: { } what } => throw ChangeErrors.ChangeOnlyCreates(target.Xid, what),
            { Entries: [] } when entries.Count > 0 || (target.Found is { } own && HasNoConfiguration(own)) => null,
            _ => change,
        };
    }

    private static bool HasNoConfiguration(PgWalTransaction transaction) => transaction.IsDestructive
        || transaction.Housekeeping != PgHousekeeping.None;

    // Most transactions of a running server are of this kind, and two copies would tell no more.
    private static bool HasOnlyRecords(PgWalTransaction transaction) => !transaction.IsPartial
        && transaction.Changes.All(change => TableKinds.IsUnsearched(change.Table.Split('.')[^1]));

    private static HostsInWal WalOf(ZabbixWriter writer) => new(writer.Deployment, writer.Schema.Name, null, null);
}

/// <summary>A transaction to undo.</summary>
/// <param name="Xid">Its number.</param>
/// <param name="Timeline">Its timeline; null for the cluster's current one.</param>
/// <param name="Found">What a search has found of it; null if only its number is known.</param>
public sealed record ChangeTarget(uint Xid, int? Timeline, PgWalTransaction? Found);
