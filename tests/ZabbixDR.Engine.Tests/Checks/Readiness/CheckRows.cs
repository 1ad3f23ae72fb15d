using ZabbixDR.Engine.Checks;
using ZabbixDR.Engine.Checks.Readiness;
using ZabbixDR.Engine.Checks.Readiness.Backups;
using ZabbixDR.Engine.Observation;

namespace ZabbixDR.Engine.Tests.Checks.Readiness;

/// <summary>Evaluates a check with the default limits, on no more of a state than the parts that it names.</summary>
internal static class CheckRows
{
    public static List<DrCheck> Rows<T>(this Check<T> check, DeploymentState state, T facts) =>
        [.. check.Evaluate(new(state.Readings with { Parts = check.Parts }), facts, new CheckThresholds())];

    public static List<DrCheck> Rows(this StateCheck check, DeploymentState state) => check.Rows(state, default);

    public static DrCheck First(this BackupPageErrors check, DeploymentState state) => check.Rows(state, default)[0];

    public static DrCheck First(this StateCheck check, DeploymentState state) => check.Rows(state)[0];
}
