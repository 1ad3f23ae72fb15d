using ZabbixDR.Engine.Files;
using ZabbixDR.Engine.Recovery.Copy;
using ZabbixDR.Engine.Zabbix;

namespace ZabbixDR.Engine.Recovery.Host.Values;

/// <summary>Adds to one table of production the values that it lacks.</summary>
/// <param name="transaction">The transaction, which takes no lock that Zabbix waits for.</param>
/// <param name="schema">Zabbix's schema.</param>
/// <param name="table">The table.</param>
/// <param name="owner">Asks which items exist. Nobody would ever delete the values of another.</param>
internal sealed class ValueMerge(CopyTransaction transaction, ZabbixSchema schema, ValueTable table, OwnerQuery owner)
{
    private static readonly string s_prepare = OwnerFunctions.ReadWith("prepare-values.sql");
    private static readonly string s_merge = EmbeddedText.Read("merge-values.sql");

    /// <summary>Merges the rows that each source writes to its stream, and commits.</summary>
    public async Task<IReadOnlyList<Result>> RunAsync(
        IEnumerable<Func<Stream, CancellationToken, Task>> sources, CancellationToken cancellation)
    {
        var results = new List<Result>();
        await transaction.RunAsync(FillAsync, cancellation).ConfigureAwait(false);
        return results;

        async Task FillAsync(CancellationToken stop)
        {
            await transaction.SendAsync(schema.SetVariable + For(s_prepare), stop).ConfigureAwait(false);
            foreach (var source in sources)
            {
                var before = transaction.RowsRead;
                await transaction.CopyAsync(rows => source(rows, stop), "came", stop).ConfigureAwait(false);
                var found = transaction.RowsRead - before;
                var merged = found == 0 ? new Result(0, 0, null) : await MergeAsync(stop).ConfigureAwait(false);
                results.Add(merged with { Found = found });
            }
        }
    }

    private async Task<Result> MergeAsync(CancellationToken cancellation)
    {
        var came = await transaction.AskAsync<long>("SELECT DISTINCT itemid FROM came;\n", cancellation)
            .ConfigureAwait(false);
        var query = $"SELECT itemid::text FROM {schema.Quoted}.items WHERE itemid = ANY ({Array(came)})";
        var existing = (await owner.SelectAsync(query, cancellation).ConfigureAwait(false)).ToHashSet();
        var isSame = string.Join(" AND ", table.Key.Select(column => $"there.{column} = came.{column}"));
        var merge = For(s_merge).Replace("@placed@", table.HasPlace, StringComparison.Ordinal)
            .Replace("@same@", isSame, StringComparison.Ordinal)
            .Replace("@items@", Array(came.Where(item => existing.Contains($"{item}"))), StringComparison.Ordinal);
        var result = (await transaction.AskAsync<Result>(merge, cancellation).ConfigureAwait(false))[^1];
        return result with { MissingItems = [.. came.Where(item => !existing.Contains($"{item}"))] };
    }

    private static string Array(IEnumerable<long> items) => $"'{{{string.Join(',', items)}}}'::bigint[]";

    private string For(string script) => script.Replace("@table@", table.Name, StringComparison.Ordinal);

    internal sealed record Result(long Found, long Added, string? Warning)
    {
        public IReadOnlyList<long> MissingItems { get; init; } = [];
    }
}
