namespace ZabbixDR.Compatibility;

/// <summary>Lets scripts name a type by the name that it had in an earlier release.</summary>
public sealed class FormerTypeNames : IModuleAssemblyInitializer
{
    // All runspaces of a process share the type accelerators, and PowerShell does not lock them for a change. So the
    // first import adds the names, and the others wait for it.
    private static readonly Lazy<bool> s_added = new(Add);

    /// <inheritdoc/>
    public void OnImport() => _ = s_added.Value;

    private static bool Add()
    {
        // about_Classes describes this way to add type accelerators. There is no public class for it.
        var accelerators = typeof(PSObject).Assembly.GetType("System.Management.Automation.TypeAccelerators");
        if (accelerators?.GetMethod("Add") is not { } add)
        {
            return false;
        }

        // PowerShell fills its list of them for the first script with an attribute. A name that is added meanwhile is
        // a duplicate key, and that script fails. So have the list filled first.
        _ = accelerators.GetProperty("Get")?.GetValue(null);
        add.Invoke(null, ["ZabbixDR.ReadinessStatus", typeof(CheckStatus)]);
        add.Invoke(null, ["ZabbixDR.PgRecoveryGoal", typeof(RecoveryTarget)]);
        add.Invoke(null, ["ZabbixDR.PgRecoveryGoalKind", typeof(RecoveryTargetKind)]);
        return true;
    }
}
