using System.Text.Json.Nodes;

namespace ZabbixDR.Engine.Configuration.Addresses;

/// <summary>Applies an <see cref="AddressChange"/> to Patroni's dynamic configuration.</summary>
internal static class AddressesInJson
{
    /// <summary>The file in which Patroni keeps a copy of it.</summary>
    public const string DynamicFile = "patroni.dynamic.json";

    /// <summary>The configuration with the new addresses; the same text if it names no old one.</summary>
    public static string ApplyToJson(this AddressChange change, string json) =>
        Parse(json) is var before && Edit(change, before, "") is var after && !JsonNode.DeepEquals(before, after)
            ? after!.ToJsonString()
            : json;

    /// <summary>The settings in the configuration, one a line.</summary>
    public static string LinesOf(string json)
    {
        return string.Join('\n', Leaves(Parse(json), ""));

        static IEnumerable<string> Leaves(JsonNode? node, string label) => node switch
        {
            JsonObject settings => settings.SelectMany(one => Leaves(one.Value, $"{one.Key}: ")),
            JsonArray list => list.SelectMany(one => Leaves(one, "- ")),
            _ => [$"{label}{node}"],
        };
    }

    private static JsonNode? Edit(AddressChange change, JsonNode? node, string label) => node switch
    {
        JsonObject settings => new JsonObject(
            settings.Select(one => KeyValuePair.Create(one.Key, Edit(change, one.Value, $"{one.Key}: ")))),
        JsonArray list when list.All(IsText) =>
            new JsonArray([.. change.Edit([.. list.Select(one => $"{one}")]).Select(line => (JsonNode)line.After)]),
        JsonArray list => new JsonArray([.. list.Select(one => Edit(change, one, label))]),
        _ when IsText(node) => change.Replace($"{label}{node}")[change.Replace(label).Length..],
        _ => node?.DeepClone(),
    };

    private static bool IsText(JsonNode? node) => node?.GetValueKind() == JsonValueKind.String;

    private static JsonNode? Parse(string json)
    {
        try
        {
            return JsonNode.Parse(json);
        }
        catch (JsonException)
        {
            // Patroni ignores a damaged copy too.
            return null;
        }
    }
}
