using YamlDotNet.RepresentationModel;
using ZabbixDR.Engine.Topology;
using ZabbixDR.Engine.Yaml;

namespace ZabbixDR.Engine.Tests.Topology;

public sealed class TopologyKeysTests
{
    // The compiler cannot see that a key and its property have the same type.
    [Fact]
    public void Each_key_of_the_table_is_read_into_the_model_and_written_again()
    {
        var written = TopologySamples.EveryKey
            .Select(text => TopologyReader.Parse("/etc/zdr/zabbixdr.yaml", text).Require())
            .Select(topology => TopologyText.Of(new TopologyDraft(topology, new Dictionary<string, string>())))
            .SelectMany(text => RowsOf(YamlShape.Load(text).Documents[0].RootNode, TopologyKeys.Root));

        Assert.Empty(RowsOf(TopologyKeys.Root).Except(written));
    }

    private static IEnumerable<(string Name, string Description)> RowsOf(TopologyKey section) =>
        section.Keys.SelectMany(key => RowsOf(key).Append((key.Name, key.Description)));

    private static IEnumerable<(string Name, string Description)> RowsOf(YamlNode node, TopologyKey section) =>
        from child in (node as YamlMappingNode)?.ToList() ?? []
        let key = section[$"{child.Key}"]
        from row in RowsOf(child.Value, key).Append((key.Name, key.Description))
        select row;
}
