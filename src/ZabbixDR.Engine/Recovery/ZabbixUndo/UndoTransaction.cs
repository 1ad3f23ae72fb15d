using ZabbixDR.Engine.Recovery.Copy;
using ZabbixDR.Engine.Recovery.ZabbixUndo.Change;
using ZabbixDR.Engine.Zabbix;

namespace ZabbixDR.Engine.Recovery.ZabbixUndo;

/// <summary>
/// The one transaction in production that undoes transactions of Zabbix, or parts of them. Zabbix sees none of the
/// states in between, so discovery cannot delete restored items by a rule that is not set back yet.
/// </summary>
internal sealed class UndoTransaction(CopyTransaction transaction, ZabbixSchema schema, UndoOptions options)
{
    private static readonly string s_begin =
        EmbeddedText.Read("begin-undo.sql") + TableKinds.SetVariables + EmbeddedText.Read("describe-schema.sql")
        + EmbeddedText.Read("label-rows.sql") + EmbeddedText.Read("unique-rules.sql");

    private static readonly string s_pauseDiscovery = EmbeddedText.Read("pause-discovery.sql");
    private static readonly string s_lockTables = EmbeddedText.Read("lock-tables.sql");
    private static readonly string s_pairRows = EmbeddedText.Read("pair-rows.sql");
    private static readonly string s_examineDeleted = OwnerFunctions.ReadWith("examine-deleted.sql")
        .Replace("@list-keys@", EmbeddedText.Read("list-keys.sql"), StringComparison.Ordinal)
        .Replace("@adapt-rows@", EmbeddedText.Read("adapt-rows.sql"), StringComparison.Ordinal);

    private static readonly string s_chooseRows = EmbeddedText.Read("choose-rows.sql");
    private static readonly string s_findConflicts = EmbeddedText.Read("find-conflicts.sql");
    private static readonly string s_revertRows = OwnerFunctions.ReadWith("revert-rows.sql");
    private static readonly string s_addTasks = EmbeddedText.Read("add-tasks.sql");
    private static readonly string s_logUndo = OwnerFunctions.ReadWith("log-undo.sql");
    private static readonly string s_restoreDeleted = EmbeddedText.Read("restore-deleted.sql")
        + EmbeddedText.Read("find-duplicates.sql");

    private static readonly string s_beginPreview =
        OwnerFunctions.ReadWith("list-words.sql") + EmbeddedText.Read("describe-values.sql");

    private static readonly string s_preview = EmbeddedText.Read("preview-rows.sql");

    private static readonly string s_finish = OwnerFunctions.ReadWith("restore-rights.sql")
            .Replace("@assign-sets@", EmbeddedText.Read("assign-sets.sql"), StringComparison.Ordinal)
        + OwnerFunctions.ReadWith("restore-caches.sql") + EmbeddedText.Read("finish-restore.sql");

    /// <summary>Undoes the mistakes in the given order, which must be the newest first.</summary>
    /// <exception cref="DrException">Those of <see cref="ChangeErrors"/> and <see cref="HostMistake"/>.</exception>
    public async Task<IReadOnlyList<UndoResult>> RunAsync(
        IReadOnlyList<(IMistake Mistake, TransactionRows Rows)> mistakes, CancellationToken cancellation)
    {
        var results = new List<UndoResult>();
        await transaction.RunAsync(FillAsync, cancellation).ConfigureAwait(false);
        return results;

        async Task FillAsync(CancellationToken stop)
        {
            var begin = $"\\set renames {options.RenamesNewHost}\n\\set is_preview {options.IsPreview}\n"
                + schema.SetVariable + s_begin;
            if (options.IsPreview)
            {
                // A sequence does not roll back.
                begin += $"\\set has_changelog false\n{s_beginPreview}";
            }
            else if (mistakes.Any(one => one.Mistake.IsOfDiscovery) && mistakes.Any(one => !one.Mistake.IsOfDiscovery))
            {
                begin += s_pauseDiscovery;
            }

            if (mistakes.Count > 1)
            {
                var tables = JsonSerializer.Serialize(mistakes.SelectMany(one => one.Rows.Tables).Distinct());
                var onlyDeleted = mistakes.All(one => one.Mistake is not ZabbixChange change
                    || (change.Entries is [_, ..] all && all.All(it => it.Entry.Action == ZabbixAuditAction.Delete)));
                begin += $"\\set only_deleted {onlyDeleted}\nSELECT {SqlText.Literal(tables)} AS touched \\gset\n"
                    + s_lockTables;
            }

            await transaction.SendAsync(begin, stop).ConfigureAwait(false);
            foreach (var (mistake, rows) in mistakes)
            {
                await LoadAsync(mistake, rows, stop).ConfigureAwait(false);
                results.Add(mistake is ZabbixChange change
                    ? await UndoAsync(change, rows, isAlone: mistakes.Count == 1, stop).ConfigureAwait(false)
                    : await RestoreAsync((HostMistake)mistake, rows, stop).ConfigureAwait(false));
            }

            // A preview is the undo itself, so that an older transaction meets the state that the newer ones leave.
            var undone = mistakes.Select(one => one.Mistake).Zip(results);
            await transaction.SendAsync(options.IsPreview ? "ROLLBACK AND CHAIN;\n" : Log(undone), stop)
                .ConfigureAwait(false);
        }
    }

    // The rows have passwords and keys. A server may log each statement, but not what COPY reads.
    private async Task LoadAsync(IMistake mistake, TransactionRows rows, CancellationToken cancellation)
    {
        var start = $"\\set xid {mistake.Xid}\n\\set is_whole {mistake is ZabbixChange}\nTRUNCATE :work_tables;\n";
        await transaction.SendAsync(start, cancellation).ConfigureAwait(false);
        await transaction.CopyAsync(rows.Old, "deleted (id, number, relname, state, needs, content)", cancellation)
            .ConfigureAwait(false);
    }

    // An upgrade moves columns and fills new tables, such as proxy, item_rtname and trigger_rtdata. Old rows have
    // missed that, and Zabbix would ignore them, or monitor a host without its proxy.
    private async Task RequireSameVersionAsync(uint xid, TransactionRows rows, CancellationToken cancellation)
    {
        var now = await transaction.AskAsync<int>("COPY :\"schema\".dbversion (mandatory) TO STDOUT;\n", cancellation)
            .ConfigureAwait(false);
        var then = rows.Version.ReadLines().FirstOrDefault();
        if (now is [var current] && int.TryParse(then, CultureInfo.InvariantCulture, out var old)
            && ZabbixVersion.Of(old) != ZabbixVersion.Of(current))
        {
            throw ChangeErrors.ChangeOfOtherVersion(xid, ZabbixVersion.Of(old), ZabbixVersion.Of(current));
        }
    }

    private async Task<UndoResult> RestoreAsync(
        HostMistake mistake, TransactionRows rows, CancellationToken cancellation)
    {
        await RequireSameVersionAsync(mistake.Xid, rows, cancellation).ConfigureAwait(false);
        var losses = await transaction.AskAsync<HostMistake.Loss>(s_examineDeleted, cancellation).ConfigureAwait(false);
        var (wanted, others, isEverything) = mistake.Choose(losses);
        await RequireClearAsync(mistake, Choose(wanted, others, isEverything) + s_restoreDeleted, cancellation)
            .ConfigureAwait(false);
        var result = await FinishAsync(mistake, cancellation).ConfigureAwait(false);
        return mistake.StillDeleted(losses, others) is { } warning ? result.With(warning) : result;
    }

    // With its rows from after the commit, it is known which columns a transaction changed, and what it inserted.
    private async Task<UndoResult> UndoAsync(
        ZabbixChange change, TransactionRows rows, bool isAlone, CancellationToken cancellation)
    {
        await transaction.CopyAsync(rows.New, "inserted (number, relname, content)", cancellation)
            .ConfigureAwait(false);
        switch ((await transaction.AskAsync<Counts>(s_pairRows, cancellation).ConfigureAwait(false))[^1])
        {
            case { Old: 0, Inserted: 0 } when change.MayBeOfValues:
                return new UndoResult { IsWithoutConfiguration = true };
            case { Old: 0, Inserted: 0 } when isAlone:
                throw ChangeErrors.ChangeWithoutConfiguration(change);
            case { Old: 0, Inserted: 0 }:
                LeftOutChanges.RequireNoLoss(change.Xid, change.Entries);
                return new UndoResult().With(ChangeErrors.LeftOut(change));

            // An update may only insert rows, such as a tag. Only the audit log tells it from a creation.
            case { Old: 0 } when change.Entries.Count == 0:
                throw ChangeErrors.ChangeOnlyCreates(change.Xid, "it only inserted rows");
        }

        await RequireSameVersionAsync(change.Xid, rows, cancellation).ConfigureAwait(false);
        await transaction.AskAsync(s_examineDeleted, cancellation).ConfigureAwait(false);
        var conflicts = await transaction
            .AskAsync<string>(Choose([], [], isEverything: true) + s_findConflicts, cancellation).ConfigureAwait(false);
        if (conflicts.Count > 0 && !options.Overwrites && !options.IsPreview)
        {
            throw ChangeErrors.ChangeConflicts(change.Xid, conflicts);
        }

        await RequireClearAsync(change, s_revertRows, cancellation).ConfigureAwait(false);
        await RequireClearAsync(change, s_restoreDeleted, cancellation).ConfigureAwait(false);
        var result = await FinishAsync(change, cancellation).ConfigureAwait(false);
        return (result.Rows, conflicts.Count) switch
        {
            _ when result.Preview is [_, ..] => result,
            (0, _) => result.With($"Transaction {change.Xid} was already undone. Its configuration was not changed."),
            (_, > 0) => result.With($"Later changes that were overwritten: {NameList.Of(conflicts, most: 20)}."),
            _ => result,
        };
    }

    private async Task RequireClearAsync(IMistake mistake, string script, CancellationToken cancellation)
    {
        var obstacles = await transaction.AskAsync<string>(script, cancellation).ConfigureAwait(false);
        if (obstacles.Count > 0 && !options.IsPreview)
        {
            throw ChangeErrors.ChangeBlocked(mistake.Xid, obstacles);
        }
    }

    private async Task<UndoResult> FinishAsync(IMistake mistake, CancellationToken cancellation)
    {
        var script = mistake is ZabbixChange && !options.IsPreview ? s_finish + s_addTasks : s_finish;
        var result = (await transaction.AskAsync<UndoResult>(script, cancellation).ConfigureAwait(false))[^1];
        var rows = options.IsPreview
            ? await transaction.AskAsync<ZabbixUndoPreview>(s_preview, cancellation).ConfigureAwait(false)
            : [];
        return result with { Preview = [.. rows.Select(row => row with { Transaction = mistake.Xid })] };
    }

    private static string Choose(int[] wanted, int[] others, bool isEverything) =>
        $"SELECT '{{{string.Join(',', wanted)}}}' AS wanted, '{{{string.Join(',', others)}}}' AS others, "
        + $"{isEverything} AS everything \\gset\n{s_chooseRows}";

    private static string Log(IEnumerable<(IMistake Mistake, UndoResult Result)> undone)
    {
        var (now, counter) = (Clock.Now, 0);
        var entries =
            from one in undone
            where one.Result.Rows > 0
            let renamed = one.Result.Renamed.Select(host => (
                Action: ZabbixAuditAction.Update, Resource: ZabbixAuditResource.Host, ResourceId: (long?)host.Key,
                Name: host.Value))
            from entry in renamed.Concat((one.Mistake as ZabbixChange)?.Inverse ?? [])
            let id = Cuid.New(now, counter++)
            select new { Id = id, one.Mistake.Xid, entry.Action, entry.Resource, entry.ResourceId, entry.Name };
        var json = JsonSerializer.Serialize(entries);
        return json == "[]" ? "" : $"""
            CREATE TEMP TABLE entries AS SELECT * FROM json_to_recordset({SqlText.Literal(json)})
                AS one ("Id" text, "Xid" text, "Action" int, "Resource" int, "ResourceId" bigint, "Name" text);
            {s_logUndo}
            """;
    }

    private sealed record Counts(long Old, long Inserted);
}
