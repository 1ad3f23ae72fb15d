using ZabbixDR.Engine.Checks;
using ZabbixDR.Engine.Checks.Readiness.Cluster;

namespace ZabbixDR.Engine.Status;

/// <summary>
/// The topology lacks a part, or the deployment has a layout that is not supported. These are readiness's findings, so
/// the same acceptances count.
/// </summary>
internal static class OutsideTopology
{
    private const string Unsupported = "This layout is not supported";

    private static readonly (string Check, string Title)[] s_missing =
    [
        ("cluster.primary", "No PostgreSQL server is known"),
        ("backup.exists", "There is no backup of the database"),
        ("etcd.endpoints", "It is not known whether etcd is running"),
        ("zabbix.servers", "It is not known whether Zabbix is running"),
    ];

    /// <summary>The usual advice against a lost primary would be wrong in such a layout, accepted or not.</summary>
    public static ScenarioDraft? WithoutPrimary(Situation now) =>
        now.State.Primary is null && UnsupportedLayout.OfCluster(now.State) is { } layout
            ? Of(now, $"The database has no primary. {Unsupported}", ClusterLayout.FindingOf(null, layout))
            : null;

    public static ScenarioDraft? Evaluate(Situation now) =>
        Findings(now.State).Where(one => !one.Finding.IsAccepted).Select(one => Of(now, one.Title, one.Finding))
            .FirstOrDefault();

    /// <summary>A sentence for each accepted finding, which "Everything runs" does not cover.</summary>
    public static string DescribeAccepted(DeploymentState state) => string.Concat(
        Findings(state).Where(one => one.Finding.IsAccepted).Select(one => $"{one.Title} (accepted). "));

    private static IEnumerable<(string Title, DrCheck Finding)> Findings(DeploymentState state)
    {
        var layout = UnsupportedLayout.OfCluster(state) is { } found ? ClusterLayout.FindingOf(null, found) : null;
        return s_missing.Select(one => (one.Title, Finding: MissingParts.FindingOf(one.Check, state.Topology)))
            .Prepend((Title: Unsupported, Finding: layout)).Where(one => one.Finding is not null)
            .Select(one => (one.Title, Acceptances.Apply(one.Finding!, state.Topology.Readiness, state.At)));
    }

    private static ScenarioDraft Of(Situation now, string title, DrCheck finding)
    {
        var loses = now.State switch
        {
            { Primary: null } => "not known",
            { Topology.PgBackRest: null } => $"with {now.Wording.AllServers}, the whole database",
            _ => now.LossNow(),
        };
        return now.Scenario(title, now.State.Primary is null ? IfYouWait.Unknown : IfYouWait.NoRecovery, loses) with
        {
            Cause = finding.Finding,
            Decision = finding.Remediation,
            Next = NextCommand.Readiness(finding.Id),
        };
    }
}
