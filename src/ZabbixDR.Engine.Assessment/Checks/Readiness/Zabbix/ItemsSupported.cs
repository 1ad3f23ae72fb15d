using ZabbixDR.Engine.Checks.Trials;
using ZabbixDR.Engine.Configuration.Compare;
using ZabbixDR.Engine.Recovery.Steps.Zabbix;
using ZabbixDR.Engine.Zabbix;

namespace ZabbixDR.Engine.Checks.Readiness.Zabbix;

/// <summary>An item that has become unsupported, with the number of all such items.</summary>
internal sealed record UnsupportedItem(string Host, string Name, string Key, string Error, int Count);

/// <summary>The items that worked before a rebuild still do. A new host may lack a script, a driver or a MIB.</summary>
internal sealed class ItemsSupported : Check<NodeFact<DrCheck[]>[]>
{
    private const string Expected = "no new unsupported items";

    public override string Id => "zabbix.items";

    public override string Title => "No item has become unsupported after a rebuild";

    public override string Tries => $"For {ItemBaseline.Days} days after the rebuild of a Zabbix server or proxy, "
        + "compares the unsupported items with those that the rebuild recorded before it started Zabbix.";

    public override StateParts Parts => StateParts.Zabbix;

    public override string? NotApplicable(DrTopology topology) =>
        new ZabbixServers().NotApplicable(topology) ?? Sections.OnlyObserves(topology);

    public override IEnumerable<DrCheck> Evaluate(
        DeploymentState state, NodeFact<DrCheck[]>[] facts, CheckThresholds limits) =>
        facts.SelectMany(one => one.Evaluate(results => results))
            .DefaultIfEmpty(Verdict.Skipped(null, $"no Zabbix host was rebuilt in the last {ItemBaseline.Days} days"));

    // The parameters of a key are often a script's arguments, with a password among them.
    private static string KeyOf(UnsupportedItem item) =>
        item.Key.Split('[', 2) is [var name, _] ? $"{name}[{SecretText.Mask}]" : item.Key;

    /// <summary>The result for a rebuilt node. The items are null if the rebuild could not record them.</summary>
    public static DrCheck Of(string node, UnsupportedItem[]? items)
    {
        var end = $"It also ends {ItemBaseline.Days} days after the rebuild, or when you delete {ItemBaseline.Path} "
            + $"on {node}.";
        var named = items?.Select(
            item => SafeText.Of($"{item.Host}: {item.Name}, key {KeyOf(item)} ({SecretText.Quote(item.Error)})"));
        return items switch
        {
            null => Verdict.Skipped(node, "it is not known which items were unsupported before the rebuild"),
            [] => Verdict.Pass(node, Expected, "no item has become unsupported so far"),
            [{ Count: var count }, ..] => Verdict.Warn(
                node,
                Expected,
                $"{count}",
                $"items that have become unsupported since the rebuild ({count}): {string.Join("; ", named!)}"
                    + (count > items.Length ? $"; and {count - items.Length} more" : ""),
                $"Install or restore what they need. The warning ends when they are supported or disabled. {end}"),
        };
    }

    protected override Task<NodeFact<DrCheck[]>[]> ReadAsync(
        CheckContext context, DeploymentState state, CancellationToken cancellation)
    {
        var nodes = context.Deployment.Nodes;
        return NodeTrials.OnEachAsync<DrCheck[]>(state, nodes.All.Where(RecordItems.IsFor), "the items", async node =>
        {
            if (await ItemBaseline.FindAsync(node, cancellation).ConfigureAwait(false) is null)
            {
                return [];
            }

            var before = await ItemBaseline.ReadAsync(node, cancellation).ConfigureAwait(false);
            if (state.Primary is not { } primary)
            {
                return [Verdict.Skipped(node.Name, "there is no primary: see zabbix.servers")];
            }

            var items = before.LastItem is null ? null : await OwnerQuery.ReadAsync<UnsupportedItem>(
                nodes.Get(primary.Name), state.Topology.Postgres!, before.QueryForNew(), cancellation)
                .ConfigureAwait(false);
            return [Of(node.Name, items)];
        });
    }
}
