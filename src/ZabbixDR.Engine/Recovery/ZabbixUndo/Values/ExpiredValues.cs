using ZabbixDR.Engine.Recovery.ZabbixUndo.Change;
using ZabbixDR.Engine.Zabbix;

namespace ZabbixDR.Engine.Recovery.ZabbixUndo.Values;

/// <summary>Finds out whether the housekeeper will delete the values again that were restored to one table.</summary>
internal sealed class ExpiredValues(ValueTable table)
{
    private static readonly string s_query = EmbeddedText.Read("find-short-periods.sql");

    private readonly Dictionary<long, int> _newest = [];

    public void Add(Dictionary<long, int> newestOfItems)
    {
        foreach (var (item, clock) in newestOfItems)
        {
            _newest[item] = Math.Max(_newest.GetValueOrDefault(item), clock);
        }
    }

    /// <param name="select">Runs a query as the owner of Zabbix's tables.</param>
    /// <param name="schema">Zabbix's schema.</param>
    /// <returns>The warning, if there is a reason for it or if the periods cannot be read.</returns>
    public async Task<string[]> WarnAsync(
        Func<string, CancellationToken, Task<IReadOnlyList<string>>> select, ZabbixSchema schema,
        CancellationToken cancellation)
    {
        if (_newest.Count == 0)
        {
            return [];
        }

        var (periods, _) = await DrException.TryAsync(ReadAsync).ConfigureAwait(false);
        var named = periods is null ? "" : $"In {table.Name}, it is {NameList.Of(periods, most: 5)}. ";
        return periods is { Count: 0 } ? [] : [UndoWarnings.HousekeeperDeletesAgain(named)];

        // Zabbix 7.4 has replaced the one row of config with a row for each setting.
        async Task<IReadOnlyList<string>> ReadAsync()
        {
            var isNew = $"SELECT 'yes'::text WHERE to_regclass({SqlText.Literal($"{schema.Quoted}.config")}) IS NULL";
            var settings = await select(isNew, cancellation).ConfigureAwait(false) is { Count: > 0 }
                ? "SELECT jsonb_object_agg(name, coalesce(nullif(value_str, ''), value_int::text)) "
                    + "FROM @schema@.settings"
                : "SELECT to_jsonb(config.*) FROM @schema@.config";
            var query = s_query.Replace("@settings@", settings, StringComparison.Ordinal)
                .Replace("@kind@", table.IsTrend ? "trends" : "history", StringComparison.Ordinal)
                .Replace("@items@", string.Join(',', _newest.Keys), StringComparison.Ordinal)
                .Replace("@clocks@", string.Join(',', _newest.Values), StringComparison.Ordinal)
                .Replace("@schema@", schema.Quoted, StringComparison.Ordinal);
            return await select(query, cancellation).ConfigureAwait(false);
        }
    }
}
