using System.Globalization;
using System.Text.Json;
using ZabbixDR.Engine.Files;
using ZabbixDR.Engine.Recovery.Copy;
using ZabbixDR.Engine.Zabbix;

namespace ZabbixDR.Engine.Recovery.Host;

/// <summary>What the transaction in production does to undo a mistake, in order.</summary>
/// <param name="transaction">The transaction.</param>
/// <param name="mistake">The mistake.</param>
/// <param name="then">Zabbix's schema in the copy.</param>
/// <param name="now">Zabbix's schema in production.</param>
internal sealed class HostTransaction(
    CopyTransaction transaction, HostMistake mistake, ZabbixSchema then, ZabbixSchema now)
{
    // No trigger runs then, and no foreign key deletes or changes other rows: the tables' owner can make both.
    private const string Start =
        """
        SET LOCAL session_replication_role = replica;
        SET LOCAL lock_timeout = '1min';
        CREATE TEMP TABLE deleted (
            id int, number int, relname text, state text, needs int[], content jsonb, is_there boolean DEFAULT FALSE)
        ON COMMIT DROP;

        """;

    private static readonly string s_findDeleted = EmbeddedText.Read("find-deleted.sql");
    private static readonly string s_examineDeleted = OwnerFunctions.ReadWith("examine-deleted.sql");
    private static readonly string s_chooseRows = EmbeddedText.Read("choose-rows.sql");
    private static readonly string s_prepareValues = OwnerFunctions.ReadWith("prepare-values.sql");
    private static readonly string s_mergeValues = EmbeddedText.Read("merge-values.sql");
    private static readonly string s_restoreDeleted = EmbeddedText.Read("restore-deleted.sql")
        + OwnerFunctions.ReadWith("restore-rights.sql") + EmbeddedText.Read("finish-restore.sql");

    /// <summary>Sends the statements and rows.</summary>
    /// <param name="valueTables">The tables of history and trends in the copy.</param>
    /// <param name="progress">Receives the progress.</param>
    /// <param name="cancellation">Ends it.</param>
    public async Task<Result> FillAsync(
        IReadOnlyList<ValueTable> valueTables, IProgress<OperationProgress>? progress, CancellationToken cancellation)
    {
        var (items, stillDeleted) = await ChooseAsync(cancellation).ConfigureAwait(false);
        var rows = transaction.RowsRead;

        // The values first: the configuration needs locks that Zabbix must not wait for long.
        var answer = await transaction.AskAsync(ValueTables.Script(now), cancellation).ConfigureAwait(false);
        var tables = ValueTables.Parse(answer[^1]).ToDictionary(table => table.Name);
        List<string> warnings = stillDeleted is null ? [] : [stillDeleted];
        foreach (var old in items.Count > 0 ? valueTables : [])
        {
            if (tables.TryGetValue(old.Name, out var table))
            {
                await MergeValuesAsync(table, items, cancellation).ConfigureAwait(false);
            }
            else
            {
                warnings.Add($"Values of {old.Name} were not restored. The table no longer exists.");
            }
        }

        progress?.Report(new OperationProgress("Restoring the configuration of the hosts"));
        answer = await transaction.AskAsync(s_restoreDeleted, cancellation).ConfigureAwait(false);
        var result = JsonSerializer.Deserialize<Result>(SafeText.OfJson(answer[^1]))!;
        return result with { Values = transaction.RowsRead - rows, Warnings = [.. result.Warnings, .. warnings] };
    }

    // Returns the ids of the items that come back, and the warning for the hosts that do not.
    private async Task<(IReadOnlyList<string> Items, string? Warning)> ChooseAsync(CancellationToken cancellation)
    {
        // The rows have passwords and keys. A server may log each statement, but not what COPY reads.
        var xid = string.Create(CultureInfo.InvariantCulture, $"\\set xid {mistake.Transaction}\n");
        await transaction.SendAsync(Start + xid + now.SetVariable, cancellation).ConfigureAwait(false);
        await transaction.CopyAsync(
            xid + then.SetVariable + s_findDeleted,
            "(TABLE exported)",
            "deleted (id, number, relname, state, needs, content)",
            cancellation).ConfigureAwait(false);

        var lines = await transaction.AskAsync(s_examineDeleted, cancellation).ConfigureAwait(false);
        var losses = lines.Select(line => JsonSerializer.Deserialize<HostMistake.Loss>(SafeText.OfJson(line))!)
            .ToList();
        var (wanted, others, isEverything) = mistake.Choose(losses);
        var choice = $"SELECT '{{{string.Join(',', wanted)}}}' AS wanted, '{{{string.Join(',', others)}}}' AS others, "
            + $"{isEverything} AS everything \\gset\n";
        var items = await transaction.AskAsync(choice + s_chooseRows, cancellation).ConfigureAwait(false);
        return (items, mistake.StillDeleted(losses, others));
    }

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
        IReadOnlyList<string> Hosts, IReadOnlyList<string> Relinked, long Rows, long Values,
        IReadOnlyList<string> Warnings);
}
