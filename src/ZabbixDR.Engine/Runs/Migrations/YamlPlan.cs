using System.Text.Json.Nodes;
using YamlDotNet.Core;
using YamlDotNet.RepresentationModel;
using ZabbixDR.Engine.Yaml;

namespace ZabbixDR.Engine.Runs.Migrations;

/// <summary>Converts a plan file of the first build of 0.1.0 to JSON, with the request of its inputs.</summary>
internal sealed class YamlPlan(JsonObject plan)
{
    public static bool IsOne(byte[] content) => content.AsSpan().StartsWith("# A plan of ZabbixDR"u8);

    /// <exception cref="JsonException">It is not such a plan.</exception>
    /// <exception cref="DrException"><c>RunbookUnknown</c>, <c>PlanInputMissing</c>.</exception>
    public static JsonObject ToJson(byte[] content)
    {
        try
        {
            var documents = YamlShape.Load(Encoding.UTF8.GetString(content)).Documents;
            var plan = documents is [{ RootNode: YamlMappingNode root }]
                ? Json(root).AsObject()
                : throw new JsonException("the file contains no plan");
            plan["id"] = plan["plan"]?.DeepClone() ?? throw new JsonException("plan is missing");
            plan["request"] = JsonSerializer.SerializeToNode(new YamlPlan(plan).Request());
            return plan;
        }
        catch (Exception error) when (error is YamlException or ArgumentException)
        {
            throw new JsonException(error.Message, error);
        }
    }

    // No release wrote an alias, and aliases of aliases would fill the memory.
    private static JsonNode Json(YamlNode node, string? key = null) => node switch
    {
        { Anchor.IsEmpty: false } => throw new JsonException($"line {node.Start.Line} has an anchor"),
        YamlMappingNode map => new JsonObject(
            map.Select(pair => KeyValuePair.Create<string, JsonNode?>($"{pair.Key}", Json(pair.Value, $"{pair.Key}")))),
        YamlSequenceNode list => new JsonArray([.. list.Select(item => Json(item))]),
        _ when key is "destructive" or "idempotent" => $"{node}" == "yes",
        _ => $"{node}",
    };

    private object Request() => $"{plan["runbook"]}" switch
    {
        "EtcdRestore" => new { type = "EtcdRestoreRequest", snapshot = Required("snapshot"), force = Has("force") },
        "EtcdFresh" => new { type = "EtcdFreshRequest", snapshot = Optional("snapshot"), force = Has("force") },
        "EtcdRepair" => new
        {
            type = "EtcdRepairRequest",
            survivor = Optional("survivor"),
            fenced = Optional("fenced")?.Split(',') ?? [],
            survivorOnly = Has("survivorOnly"),
        },
        "PointInTime" => new
        {
            type = "PointInTimeRequest",
            target = Target(),
            set = Optional("set"),
            repository = Number("repository"),
            timeline = Number("timeline"),
            node = Optional("node"),
        },
        "EtcdRestoreUndo" or "EtcdRepairUndo" or "PointInTimeUndo" =>
            new { type = "UndoRequest", run = Required("run") },
        _ => throw RunbookUnknown(),
    };

    private object Target()
    {
        if (!Enum.TryParse<RecoveryTargetKind>(Optional("goal"), out var kind))
        {
            throw PlanInputMissing("goal");
        }

        var value = kind is RecoveryTargetKind.Immediate or RecoveryTargetKind.Latest ? null : Required("target");
        return new { kind = $"{kind}", value, isExclusive = Has("exclusive") };
    }

    private int? Number(string name) => Optional(name) switch
    {
        null => null,
        var text when int.TryParse(text, CultureInfo.InvariantCulture, out var number) => number,
        _ => throw PlanInputMissing(name),
    };

    private bool Has(string name) => Optional(name) is not null;

    private string? Optional(string name) => (plan["inputs"] as JsonObject)?[name]?.ToString();

    private string Required(string name) => Optional(name) ?? throw PlanInputMissing(name);

    /// <error>A YAML plan is for a recovery that this version does not have.</error>
    private DrException RunbookUnknown() => DrException.Of(
        DrErrorKind.InvalidInput,
        null,
        $"Reading the plan {plan["id"]}",
        $"this version of the module has no recovery {plan["runbook"]}",
        $"Run it with version {plan["moduleVersion"]}, or make a new plan with New-DrPlan.");

    /// <error>A YAML plan lacks an input of its recovery.</error>
    private DrException PlanInputMissing(string name) => DrException.Of(
        DrErrorKind.InvalidInput,
        null,
        $"Reading the plan {plan["id"]}",
        $"it has no valid input {name}",
        "Make a new plan with New-DrPlan.");
}
