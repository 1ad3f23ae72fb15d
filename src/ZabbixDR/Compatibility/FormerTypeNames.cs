using System.Management.Automation;

namespace ZabbixDR.Compatibility;

/// <summary>Lets scripts name a type by the name that it had in an earlier release.</summary>
public sealed class FormerTypeNames : IModuleAssemblyInitializer
{
    /// <inheritdoc/>
    public void OnImport()
    {
        // about_Classes describes this way to add type accelerators. There is no public class for it.
        var add = typeof(PSObject).Assembly.GetType("System.Management.Automation.TypeAccelerators")?.GetMethod("Add");
        add?.Invoke(null, ["ZabbixDR.ReadinessStatus", typeof(CheckStatus)]);
        add?.Invoke(null, ["ZabbixDR.PgRecoveryGoal", typeof(RecoveryTarget)]);
        add?.Invoke(null, ["ZabbixDR.PgRecoveryGoalKind", typeof(RecoveryTargetKind)]);
    }
}
