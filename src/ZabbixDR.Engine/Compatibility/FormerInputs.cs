using ZabbixDR.Engine.Recovery.EtcdQuorum;
using ZabbixDR.Engine.Recovery.EtcdRestore;
using ZabbixDR.Engine.Recovery.PointInTime;
using ZabbixDR.Engine.Runs.Plans;

namespace ZabbixDR.Engine.Compatibility;

/// <summary>Converts between a request and the inputs that the first format of plans had in its place.</summary>
public static class FormerInputs
{
    /// <summary>The plan with the inputs of its request. They are empty for a recovery that never had any.</summary>
    public static DrPlan WithInputs(DrPlan plan)
    {
        var inputs = Of(plan.Request).Where(input => input.Value is not (null or false or ""));
        return plan with { Inputs = plan.Inputs ?? inputs.ToDictionary(input => input.Name, one => Text(one.Value)) };

        static string Text(object? value) =>
            value is true ? "true" : Convert.ToString(value, CultureInfo.InvariantCulture)!;
    }

    /// <summary>The plan with the request of its inputs, from which it can be made again.</summary>
    /// <exception cref="DrException"><c>RunbookUnknown</c>, <c>PlanInputMissing</c>.</exception>
    internal static DrPlan WithRequest(DrPlan plan) => plan with
    {
        Request = plan.Runbook switch
        {
            "EtcdRestore" => new EtcdRestoreRequest(Required(plan, "snapshot"), Has(plan, "force")),
            "EtcdFresh" => new EtcdFreshRequest(Optional(plan, "snapshot"), Has(plan, "force")),
            "EtcdRepair" => new EtcdRepairRequest(
                Optional(plan, "survivor"), Optional(plan, "fenced")?.Split(',') ?? [], Has(plan, "survivorOnly")),
            "PointInTime" => new PointInTimeRequest(
                Target(plan), Optional(plan, "set"), Number(plan, "repository"), Number(plan, "timeline"),
                Optional(plan, "node")),
            "EtcdRestoreUndo" or "EtcdRepairUndo" or "PointInTimeUndo" => new UndoRequest(Required(plan, "run")),
            _ => throw RunbookUnknown(plan),
        },
    };

    private static (string Name, object? Value)[] Of(DrPlanRequest? request) => request switch
    {
        EtcdRestoreRequest one => [("snapshot", one.Snapshot), ("force", one.Force)],
        EtcdFreshRequest one => [("snapshot", one.Snapshot), ("force", one.Force)],
        EtcdRepairRequest one =>
            [("survivor", one.Survivor), ("fenced", string.Join(',', one.Fenced)), ("survivorOnly", one.SurvivorOnly)],
        PointInTimeRequest one =>
        [
            ("goal", one.Target.Kind), ("target", one.Target.Value), ("exclusive", one.Target.IsExclusive),
            ("set", one.Set), ("repository", one.Repository), ("timeline", one.Timeline), ("node", one.Node),
        ],
        UndoRequest one => [("run", one.Run)],
        _ => [],
    };

    private static RecoveryTarget Target(DrPlan plan)
    {
        if (!Enum.TryParse<RecoveryTargetKind>(Optional(plan, "goal"), out var kind))
        {
            throw PlanInputMissing(plan, "goal");
        }

        var value = kind is RecoveryTargetKind.Immediate or RecoveryTargetKind.Latest ? null : Required(plan, "target");
        return new RecoveryTarget(kind, value, Has(plan, "exclusive"));
    }

    private static int? Number(DrPlan plan, string name) => Optional(plan, name) switch
    {
        null => null,
        var text when int.TryParse(text, CultureInfo.InvariantCulture, out var number) => number,
        _ => throw PlanInputMissing(plan, name),
    };

    private static bool Has(DrPlan plan, string name) => Optional(plan, name) is not null;

    private static string? Optional(DrPlan plan, string name) => plan.Inputs?.GetValueOrDefault(name);

    private static string Required(DrPlan plan, string name) =>
        Optional(plan, name) ?? throw PlanInputMissing(plan, name);

    /// <error>A YAML plan is for a recovery that this version does not have.</error>
    private static DrException RunbookUnknown(DrPlan plan) => DrException.Of(
        DrErrorKind.InvalidInput,
        null,
        $"Reading the plan {plan.Id}",
        $"this version of the module has no recovery {plan.Runbook}",
        $"Run it with version {plan.ModuleVersion}, or make a new plan with New-DrPlan.");

    /// <error>A YAML plan lacks an input of its recovery.</error>
    private static DrException PlanInputMissing(DrPlan plan, string name) => DrException.Of(
        DrErrorKind.InvalidInput,
        null,
        $"Reading the plan {plan.Id}",
        $"it has no valid input {name}",
        "Make a new plan with New-DrPlan.");
}
