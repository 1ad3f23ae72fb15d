using YamlDotNet.Core;
using YamlDotNet.RepresentationModel;
using ZabbixDR.Engine.Yaml;

namespace ZabbixDR.Engine.Compatibility;

/// <summary>Reads the first format of plan files, which was YAML.</summary>
internal static class YamlPlan
{
    public static bool IsOne(byte[] content) => content.AsSpan().StartsWith("# A plan of ZabbixDR"u8);

    /// <exception cref="InvalidDataException">It is not such a plan.</exception>
    public static DrPlan Read(byte[] content)
    {
        try
        {
            return YamlShape.Load(Encoding.UTF8.GetString(content)).Documents is [{ RootNode: var root }]
                ? Plan(root)
                : throw new FormatException("the file contains no plan");
        }
        catch (Exception error) when (
            error is YamlException or FormatException or OverflowException or ArgumentException)
        {
            throw new InvalidDataException(error.Message, error);
        }
    }

    private static DrPlan Plan(YamlNode root) => new()
    {
        Id = Text(root, "plan"),
        Runbook = Text(root, "runbook"),
        Title = Text(root, "title"),
        Deployment = Text(root, "deployment"),
        CreatedAt = DateTimeOffset.ParseExact(Text(root, "createdAt"), "O", CultureInfo.InvariantCulture),
        CreatedBy = Text(root, "createdBy"),
        ModuleVersion = Text(root, "moduleVersion"),
        Undoes = Optional(root, "undoes"),
        Inputs = Map(root, "inputs"),
        Observed = [.. List(root, "observed").Select(one => new DrObservation(Text(one, "name"), Text(one, "value")))],
        Steps = [.. List(root, "steps").Select(Step)],
    };

    private static DrPlanStep Step(YamlNode step) => new()
    {
        Id = Text(step, "id"),
        Kind = Text(step, "kind"),
        Node = Optional(step, "node"),
        What = Text(step, "what"),
        Why = Text(step, "why"),
        Commands = [.. List(step, "commands").Select(Scalar)],
        Destructive = Text(step, "destructive") == "yes",
        Idempotent = Text(step, "idempotent") == "yes",
        Proof = Text(step, "proof"),
        Undo = Text(step, "undo"),
        TimeLimit = Duration(Text(step, "timeLimit")),
        Expected = Optional(step, "expected") is { } expected ? Duration(expected) : null,
        Arguments = Map(step, "arguments"),
    };

    private static TimeSpan Duration(string text) => TimeSpan.ParseExact(text, "c", CultureInfo.InvariantCulture);

    private static Dictionary<string, string> Map(YamlNode parent, string key) =>
        Child(parent, key) is YamlMappingNode map
            ? map.Children.ToDictionary(pair => Scalar(pair.Key), pair => Scalar(pair.Value))
            : throw new FormatException($"{key} is not a mapping");

    private static YamlSequenceNode List(YamlNode parent, string key) =>
        Child(parent, key) as YamlSequenceNode ?? throw new FormatException($"{key} is not a list");

    private static string Text(YamlNode parent, string key) =>
        Optional(parent, key) ?? throw new FormatException($"{key} is missing");

    private static string? Optional(YamlNode parent, string key) =>
        Child(parent, key) is { } node ? Scalar(node) : null;

    private static YamlNode? Child(YamlNode parent, string key) =>
        parent is YamlMappingNode map && map.Children.TryGetValue(key, out var node) ? node : null;

    private static string Scalar(YamlNode node) =>
        (node as YamlScalarNode)?.Value ?? throw new FormatException($"line {node.Start.Line} is not a string");
}
