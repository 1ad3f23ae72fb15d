using ZabbixDR.Engine.Checks;
using ZabbixDR.Engine.Monitoring;
using ZabbixDR.Engine.Tests.Observation;

namespace ZabbixDR.Engine.Tests.Monitoring;

/// <summary>Results as Test-DrReadiness returns them, and their reports.</summary>
internal static class Reports
{
    public static readonly DateTimeOffset Now = new(2026, 3, 18, 12, 0, 0, TimeSpan.Zero);

    public static DrTopology Topology { get; } = new SampleDeployment().Topology with { Name = "the \"lab\\" };

    public static DrCheck Result(string id, CheckStatus status, string? node = null, int count = 1) => new()
    {
        Id = id,
        Status = status,
        Node = node,
        Finding = "as found",
        Remediation = status == CheckStatus.Pass ? null : "Fix it.",
        ResultCount = count,
    };

    /// <summary>All checks pass but these.</summary>
    public static MetricReport Whole(params DrCheck[] results)
    {
        var passed = ReadinessChecks.IdsOf(Topology).Except(results.Select(result => result.Id))
            .Select(id => Result(id, CheckStatus.Pass));
        var verify = new DrSchedule
        {
            Node = "a",
            Job = DrScheduledJob.Verify,
            Schedule = "07:00",
            State = DrScheduleState.Installed,
            Unit = "zabbixdr-lab-verify",
            LastRun = Now.AddHours(-5),
            LastResult = DrScheduleResult.Failed,
        };
        return Part([.. results, .. passed]).With(new Measurements(
            Now,
            [
                new(1, new(null, "it hangs"), new(null, "it hangs"), new(null, "it hangs")),
                new(2, new(Now.AddHours(-1), ""), new(Now.AddDays(-1), ""), new(TimeSpan.FromDays(2), "")),
            ],
            new(null, "no restore has been verified"),
            [new("verify", "a", verify), new("verify", "b", null)]));
    }

    public static MetricReport Part(params DrCheck[] results) => new(Topology, results);
}
