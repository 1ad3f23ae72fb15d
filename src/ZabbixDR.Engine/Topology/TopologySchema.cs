using System.Text.Encodings.Web;
using System.Text.Json.Nodes;
using YamlDotNet.Core;
using YamlDotNet.RepresentationModel;
using ZabbixDR.Engine.Yaml;

namespace ZabbixDR.Engine.Topology;

/// <summary>The JSON schema of the topology file, for editors.</summary>
public static class TopologySchema
{
    private static readonly JsonSerializerOptions s_options =
        new() { WriteIndented = true, NewLine = "\n", Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    /// <summary>The content of zabbixdr.schema.json.</summary>
    public static string Text => Of(TopologyKeys.Root).ToJsonString(s_options) + "\n";

    private static JsonObject Of(TopologyKey key)
    {
        var given = (key.Default ?? key.InitialText) is { } text ? $"Default: {text}." : null;
        string?[] sentences = [key.Description, given, key.Type?.Note];
        var schema = new JsonObject { ["description"] = string.Join(' ', sentences.OfType<string>()) };
        Add(schema, key.Type?.Schema ?? "type: object");
        Add(schema, key.Schema ?? "");
        if (key.InitialText is { } initial)
        {
            Add(schema, $"default: {(key.Initial is int or bool ? initial : $"'{initial}'")}");
        }

        if (key.Keys is [{ Name: TopologyKey.Any } entry])
        {
            schema["additionalProperties"] = Of(entry);
        }
        else if (key.Type is null)
        {
            var required = key.Keys.Where(one => one is { IsRequired: true, Layouts: Layouts.Both, For: null });
            Add(schema, "additionalProperties: false");
            Add(schema, required.Any() ? $"required: [{string.Join(", ", required.Select(one => one.Name))}]" : "");
            schema["properties"] = ObjectOf(key.Keys.Select(one => (one.Name, (JsonNode)Of(one))));
        }

        return schema;
    }

    private static void Add(JsonObject schema, string members)
    {
        foreach (var (name, value) in (YamlMappingNode)YamlShape.Load($"{{{members}}}").Documents[0].RootNode)
        {
            schema[$"{name}"] = ToJson(value);
        }
    }

    private static JsonNode ToJson(YamlNode node) => node switch
    {
        YamlMappingNode mapping => ObjectOf(mapping.Select(member => ($"{member.Key}", ToJson(member.Value)))),
        YamlSequenceNode list => new JsonArray([.. list.Select(ToJson)]),
        YamlScalarNode { Style: ScalarStyle.Plain, Value: "true" or "false" or [>= '0' and <= '9', ..] } =>
            JsonNode.Parse($"{node}")!,
        _ => JsonValue.Create($"{node}"),
    };

    private static JsonObject ObjectOf(IEnumerable<(string Name, JsonNode Value)> members) =>
        new(members.Select(member => KeyValuePair.Create<string, JsonNode?>(member.Name, member.Value)));
}
