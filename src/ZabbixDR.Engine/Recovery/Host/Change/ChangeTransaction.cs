using System.Text.Json;
using ZabbixDR.Engine.Files;
using ZabbixDR.Engine.Recovery.Copy;
using ZabbixDR.Engine.Zabbix;

namespace ZabbixDR.Engine.Recovery.Host.Change;

/// <summary>
/// Undoes all of a transaction of Zabbix. With its rows from after the commit, <see cref="HostTransaction"/> also knows
/// which columns it changed, and which rows it inserted.
/// </summary>
/// <param name="Change">The transaction.</param>
/// <param name="NewRows">What <see cref="ReadNewRowsAsync"/> has read.</param>
/// <param name="Overwrites">Whether a later change of the same column is overwritten.</param>
internal sealed record ChangeTransaction(ZabbixChange Change, MemoryStream NewRows, bool Overwrites)
{
    private static readonly string s_pairRows = EmbeddedText.Read("pair-rows.sql");
    private static readonly string s_findConflicts = EmbeddedText.Read("find-conflicts.sql");
    private static readonly string s_revertRows = OwnerFunctions.ReadWith("revert-rows.sql");
    private static readonly string s_addTasks = EmbeddedText.Read("add-tasks.sql");
    private static readonly string s_logUndo = OwnerFunctions.ReadWith("log-undo.sql");

    /// <summary>
    /// Reads the rows of a transaction in a copy from just after its commit. They have passwords and keys, so they are
    /// kept in memory and not in a file.
    /// </summary>
    public static async Task<MemoryStream> ReadNewRowsAsync(
        DatabaseCopy copy, ZabbixSchema schema, uint xid, CancellationToken cancellation)
    {
        const string Rows = "(SELECT number, relname, content FROM found JOIN tables USING (relname))";
        var rows = new MemoryStream();
        await copy.ReadAsync(HostTransaction.FindRows(schema, xid), Rows, rows, cancellation).ConfigureAwait(false);
        return rows;
    }

    /// <exception cref="DrException">Those of <see cref="ChangeErrors"/>.</exception>
    public async Task<HostTransaction.Result> FillAsync(HostTransaction work, CancellationToken cancellation)
    {
        await work.LoadAsync(Change.Xid, isWhole: true, cancellation).ConfigureAwait(false);
        NewRows.Position = 0;
        await work.Transaction.CopyAsync(NewRows, "inserted (number, relname, content)", cancellation)
            .ConfigureAwait(false);
        RequireUndoable((await work.AskAsync<Counts>(s_pairRows, cancellation).ConfigureAwait(false))[^1]);

        await work.ExamineAsync(cancellation).ConfigureAwait(false);
        await work.ChooseAsync([], [], isEverything: true, cancellation).ConfigureAwait(false);
        var conflicts = await work.AskAsync<string>(s_findConflicts, cancellation).ConfigureAwait(false);
        if (conflicts.Count > 0 && !Overwrites)
        {
            throw ChangeErrors.ChangeConflicts(Change.Xid, conflicts);
        }

        if (await work.AskAsync<string>(s_revertRows, cancellation).ConfigureAwait(false) is [_, ..] obstacles)
        {
            throw ChangeErrors.ChangeBlocked(Change.Xid, obstacles);
        }

        var result = await work.WriteAsync(cancellation).ConfigureAwait(false);
        await work.Transaction.SendAsync(s_addTasks + CreateEntries() + s_logUndo, cancellation).ConfigureAwait(false);
        string[] notes = (result.Rows, conflicts.Count) switch
        {
            (0, _) => [$"Transaction {Change.Xid} is undone already. Nothing was changed."],
            (_, > 0) => [$"Later changes that were overwritten: {NameList.Of(conflicts, most: 20)}."],
            _ => [],
        };
        return result with { Warnings = [.. result.Warnings, .. notes] };
    }

    // An update may only insert rows, such as a tag. Only the audit log tells it from the creation of an object.
    private void RequireUndoable(Counts counts)
    {
        if (counts is { Old: 0, Inserted: 0 })
        {
            throw ChangeErrors.ChangeWithoutConfiguration(Change.Xid);
        }

        if (counts.Old == 0 && Change.Entries.Count == 0)
        {
            throw ChangeErrors.ChangeOnlyCreates(Change.Xid, "it only inserted rows");
        }
    }

    private string CreateEntries()
    {
        var now = Clock.Now;
        var entries = Change.Inverse.Select((entry, index) =>
            new { Id = Cuid.New(now, index), entry.Action, entry.Resource, entry.ResourceId, entry.Name });
        return $"""
            CREATE TEMP TABLE entries ON COMMIT DROP AS
            SELECT * FROM json_to_recordset({SqlText.Literal(JsonSerializer.Serialize(entries))})
                AS one ("Id" text, "Action" int, "Resource" int, "ResourceId" bigint, "Name" text);

            """;
    }

    private sealed record Counts(long Old, long Inserted);
}
