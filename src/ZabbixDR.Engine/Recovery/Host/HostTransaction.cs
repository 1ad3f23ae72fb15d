using System.Globalization;
using System.Text.Json;
using ZabbixDR.Engine.Files;
using ZabbixDR.Engine.Recovery.Copy;
using ZabbixDR.Engine.Zabbix;

namespace ZabbixDR.Engine.Recovery.Host;

/// <summary>
/// What the transaction in production does to undo a transaction of Zabbix, or a part of it. Its methods are called in
/// their order.
/// </summary>
/// <param name="transaction">The transaction.</param>
/// <param name="then">Zabbix's schema in the copy from just before the commit.</param>
/// <param name="now">Zabbix's schema in production.</param>
/// <param name="valueTables">The tables of history and trends in that copy.</param>
internal sealed class HostTransaction(
    CopyTransaction transaction, ZabbixSchema then, ZabbixSchema now, IReadOnlyList<ValueTable> valueTables)
{
    // No trigger runs then, and no foreign key deletes or changes other rows: the tables' owner can make both.
    // NOT IN takes quadratic time once its rows do not fit into work_mem.
    // The operation of a restored row is that of Zabbix's change log: 1 for new, 2 for changed, 3 for removed.
    private const string Start =
        """
        SET LOCAL session_replication_role = replica;
        SET LOCAL lock_timeout = '1min';
        SET LOCAL jit = off;
        SET LOCAL work_mem = '64MB';
        CREATE TEMP TABLE deleted (
            id int, number int, relname text, state text, needs int[], content jsonb, is_there boolean DEFAULT FALSE)
        ON COMMIT DROP;
        CREATE TEMP TABLE inserted (number int, relname text, content jsonb, key jsonb) ON COMMIT DROP;
        CREATE TEMP TABLE changes (id int, name text, new jsonb) ON COMMIT DROP;
        CREATE TEMP TABLE restored (relname text, operation int, content jsonb) ON COMMIT DROP;
        CREATE TEMP TABLE old_version (mandatory int) ON COMMIT DROP;

        """;

    private static readonly string s_describeSchema =
        TableKinds.SetVariables + EmbeddedText.Read("describe-schema.sql");
    private static readonly string s_findRows = EmbeddedText.Read("find-rows.sql");
    private static readonly string s_findDeleted = EmbeddedText.Read("find-deleted.sql");
    private static readonly string s_examineDeleted = OwnerFunctions.ReadWith("examine-deleted.sql");
    private static readonly string s_chooseRows = EmbeddedText.Read("choose-rows.sql");
    private static readonly string s_prepareValues = OwnerFunctions.ReadWith("prepare-values.sql");
    private static readonly string s_mergeValues = EmbeddedText.Read("merge-values.sql");
    private static readonly string s_restoreDeleted = EmbeddedText.Read("restore-deleted.sql")
        + OwnerFunctions.ReadWith("restore-rights.sql")
            .Replace("@assign-sets@", EmbeddedText.Read("assign-sets.sql"), StringComparison.Ordinal)
        + OwnerFunctions.ReadWith("restore-caches.sql") + EmbeddedText.Read("finish-restore.sql");

    private readonly List<string> _warnings = [];
    private long _values;

    public CopyTransaction Transaction => transaction;

    /// <summary>The script for a copy that fills its table "found" with the rows of a transaction.</summary>
    public static string FindRows(ZabbixSchema schema, uint xid) => Describe(schema, xid) + s_findRows;

    /// <summary>Brings back the hosts or links that a mistake names.</summary>
    public async Task<Result> RestoreAsync(
        HostMistake mistake, IProgress<OperationProgress>? progress, CancellationToken cancellation)
    {
        await LoadAsync(mistake.Transaction, isWhole: false, cancellation).ConfigureAwait(false);
        var losses = await ExamineAsync(cancellation).ConfigureAwait(false);
        var (wanted, others, isEverything) = mistake.Choose(losses);
        if (mistake.StillDeleted(losses, others) is { } warning)
        {
            _warnings.Add(warning);
        }

        await ChooseAsync(wanted, others, isEverything, cancellation).ConfigureAwait(false);
        progress?.Report(new OperationProgress("Restoring the configuration of the hosts"));
        return await WriteAsync(cancellation).ConfigureAwait(false);
    }

    /// <summary>Sends the old rows of a transaction.</summary>
    /// <param name="xid">The transaction.</param>
    /// <param name="isWhole">Whether its new rows will follow, so that all of it can be undone.</param>
    /// <param name="cancellation">Ends it.</param>
    public async Task LoadAsync(uint xid, bool isWhole, CancellationToken cancellation)
    {
        // The rows have passwords and keys. A server may log each statement, but not what COPY reads.
        var whole = $"\\set is_whole {isWhole}\n";
        await transaction.SendAsync(Start + whole + Describe(now, xid), cancellation).ConfigureAwait(false);
        await transaction.CopyAsync(
            whole + FindRows(then, xid) + s_findDeleted,
            "(TABLE exported)",
            "deleted (id, number, relname, state, needs, content)",
            cancellation).ConfigureAwait(false);
        await transaction.CopyAsync($"{then.Quoted}.dbversion (mandatory)", "old_version", cancellation)
            .ConfigureAwait(false);
    }

    /// <summary>Compares the rows with production, and returns the hosts and links among them.</summary>
    public Task<IReadOnlyList<HostMistake.Loss>> ExamineAsync(CancellationToken cancellation) =>
        AskAsync<HostMistake.Loss>(s_examineDeleted, cancellation);

    /// <summary>
    /// Chooses the rows to put back, and adds the values of their items. These come first: the configuration needs
    /// locks that Zabbix must not wait for long.
    /// </summary>
    public async Task ChooseAsync(int[] wanted, int[] others, bool isEverything, CancellationToken cancellation)
    {
        var choice = $"SELECT '{{{string.Join(',', wanted)}}}' AS wanted, '{{{string.Join(',', others)}}}' AS others, "
            + $"{isEverything} AS everything \\gset\n";
        var items = await transaction.AskAsync(choice + s_chooseRows, cancellation).ConfigureAwait(false);
        var rows = transaction.RowsRead;
        var answer = await transaction.AskAsync(ValueTables.Script(now), cancellation).ConfigureAwait(false);
        var tables = ValueTables.Parse(answer[^1]).ToDictionary(table => table.Name);
        foreach (var old in items.Count > 0 ? valueTables : [])
        {
            if (tables.TryGetValue(old.Name, out var table))
            {
                await MergeValuesAsync(table, items, cancellation).ConfigureAwait(false);
            }
            else
            {
                _warnings.Add($"Values of {old.Name} were not restored. The table no longer exists.");
            }
        }

        _values = transaction.RowsRead - rows;
    }

    /// <summary>Puts the chosen rows back, and makes Zabbix go on with them.</summary>
    public async Task<Result> WriteAsync(CancellationToken cancellation)
    {
        var result = (await AskAsync<Result>(s_restoreDeleted, cancellation).ConfigureAwait(false))[^1];
        return result with { Values = _values, Warnings = [.. result.Warnings, .. _warnings] };
    }

    /// <summary>Runs a script that prints lines of JSON.</summary>
    public async Task<IReadOnlyList<T>> AskAsync<T>(string script, CancellationToken cancellation)
    {
        var lines = await transaction.AskAsync(script, cancellation).ConfigureAwait(false);
        return [.. lines.Select(line => JsonSerializer.Deserialize<T>(SafeText.OfJson(line))!)];
    }

    private static string Describe(ZabbixSchema schema, uint xid) =>
        string.Create(CultureInfo.InvariantCulture, $"\\set xid {xid}\n") + schema.SetVariable + s_describeSchema;

    private async Task MergeValuesAsync(ValueTable table, IReadOnlyList<string> items, CancellationToken cancellation)
    {
        var isWanted = $"itemid = ANY ('{{{string.Join(',', items)}}}'::bigint[])";
        await transaction.SendAsync(For(s_prepareValues), cancellation).ConfigureAwait(false);
        var values = $"(SELECT * FROM {then.Quoted}.{table.Name} WHERE {isWanted})";
        await transaction.CopyAsync(values, "came", cancellation).ConfigureAwait(false);

        // With the items as constants, TimescaleDB opens only their part of a compressed chunk.
        var isSame = table.Key.Select(column => $"there.{column} = came.{column}").Append($"there.{isWanted}");
        var merge = For(s_mergeValues).Replace("@placed@", table.HasPlace, StringComparison.Ordinal)
            .Replace("@same@", string.Join(" AND ", isSame), StringComparison.Ordinal);
        await transaction.SendAsync(merge, cancellation).ConfigureAwait(false);

        string For(string script) => script.Replace("@table@", table.Name, StringComparison.Ordinal);
    }

    /// <summary>What finish-restore.sql prints, and the number of values that the copy had.</summary>
    internal sealed record Result(
        IReadOnlyList<string> Hosts, IReadOnlyList<string> Relinked, long Rows, long Reverted, long Removed,
        long Values, IReadOnlyList<string> Warnings);
}
