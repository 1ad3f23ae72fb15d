using ZabbixDR.Engine.Runs.Approval;

namespace ZabbixDR.Engine.Compatibility;

/// <summary>Reads the plan files of every release.</summary>
public static class AnyPlanFile
{
    /// <summary>Reads a plan in JSON or YAML, with its approvals.</summary>
    /// <exception cref="DrException">
    /// <c>PlanFileInvalid</c>, <c>RunbookUnknown</c>, <c>PlanInputMissing</c>, and those of the file system.
    /// </exception>
    public static SavedPlan Read(string path) => SavedPlan.Read(
        path, content => YamlPlan.IsOne(content) ? FormerInputs.WithRequest(YamlPlan.Read(content)) : null);
}
