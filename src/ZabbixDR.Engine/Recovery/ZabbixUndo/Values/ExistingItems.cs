using ZabbixDR.Engine.Zabbix;

namespace ZabbixDR.Engine.Recovery.ZabbixUndo.Values;

/// <summary>Tells which items production has. Zabbix may have millions, so it reads only ranges of their ids.</summary>
/// <param name="select">Runs a query as the owner of Zabbix's tables.</param>
/// <param name="schema">Zabbix's schema.</param>
internal sealed class ExistingItems(
    Func<string, CancellationToken, Task<IReadOnlyList<string>>> select, ZabbixSchema schema)
{
    private const long Range = 100_000;

    private readonly Dictionary<long, HashSet<long>> _ranges = [];

    public async Task<bool> ContainsAsync(long item, CancellationToken cancellation)
    {
        var first = item / Range * Range;
        if (!_ranges.TryGetValue(first, out var items))
        {
            var query = $"SELECT itemid::text FROM {schema.Quoted}.items WHERE itemid >= {first} "
                + $"AND itemid < {first + Range}";
            var lines = await select(query, cancellation).ConfigureAwait(false);
            _ranges[first] = items = [.. lines.Select(line => long.Parse(line, CultureInfo.InvariantCulture))];
        }

        return items.Contains(item);
    }
}
