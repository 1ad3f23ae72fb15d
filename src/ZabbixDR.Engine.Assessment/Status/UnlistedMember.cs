using ZabbixDR.Engine.Observation.Drift;

namespace ZabbixDR.Engine.Status;

/// <summary>Patroni has a member that the topology lacks. No other rule sees that server.</summary>
internal static class UnlistedMember
{
    /// <summary>It is the primary, so any advice that rests on the known servers would be wrong.</summary>
    public static ScenarioDraft? Leads(Situation now) =>
        Of(now, Agreement.Leader, "is the Patroni leader, and is not in the topology file", "not known");

    /// <summary>Without a primary, Patroni may promote it, or it may have the newest data.</summary>
    public static ScenarioDraft? MayTakeOver(Situation now) => now.State.Primary is not null
        ? null
        : Of(now, Agreement.Successors, "may become the primary, and is not in the topology file", "not known");

    public static ScenarioDraft? Follows(Situation now) =>
        Of(now, Agreement.PatroniMembers, "is a member of Patroni, and is not in the topology file", "nothing now");

    private static ScenarioDraft? Of(Situation now, Agreement broken, string title, string loses) =>
        now.State.Drift.Differences.FirstOrDefault(one => one.Breaks(broken)) is not { } member
            ? null
            : now.Scenario($"{member.Name} {title}", "recoveries that must control this member are refused", loses) with
            {
                Cause = member.Finding,
                Decision = member.Remedy,
                Next = NextCommand.Readiness("topology.current"),
                Note = "Run Get-DrScenario again afterwards: until then, it may not show other faults.",
            };
}
