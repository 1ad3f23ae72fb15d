using ZabbixDR.Tests.Hosting;

namespace ZabbixDR.Tests.Checks;

/// <summary>Test-DrReadiness on one local node. No file system is entirely free, so node.room fails.</summary>
public sealed class ReadinessCommandTests
{
    private const string Full = "minFreePercent: 100";
    private const string NoJob = "Test-DrReadiness schedule.configuration";
    private const string Accepted = Full + ", accepted: { node.room: { status: fail, reason: ordered, until: ";

    [Theory]
    [InlineData("Test-DrReadiness bakup.*", "ReadinessCheckUnknown")]
    [InlineData("Test-DrReadiness node.*, bakup.* -Quiet", "ReadinessCheckUnknown")]
    [InlineData("Test-DrReadiness -Exclude bakup.*", "ReadinessCheckUnknown")]
    [InlineData("Test-DrReadiness node.room -Exclude node.* -Quiet", "ReadinessChecksExcluded")]
    [InlineData("Test-DrReadiness -FailOnWarning bakup.*", "ReadinessCheckUnknown")]
    [InlineData("Test-DrReadiness -Quiet -Summary", "AmbiguousParameterSet")]
    public void No_gate_passes_on_nothing(string script, string id)
    {
        var run = Run(Full, script);

        Assert.StartsWith($"{id},", run.SingleError.FullyQualifiedErrorId, StringComparison.Ordinal);
        Assert.Empty(run.Output);
    }

    [Theory]
    [InlineData(Full, "Test-DrReadiness node.* -Quiet", "False")]
    [InlineData(Full, "Test-DrReadiness node.* -Exclude *.ROOM -Quiet", "True")]
    [InlineData(Full, "Test-DrReadiness backup.* -Quiet", "False")]
    [InlineData(Full, "(Test-DrReadiness node.room -Quiet:$false).Status", "Fail")]
    [InlineData(Full, "(Test-DrReadiness node.* -Summary).Findings.Id", "node.room")]
    [InlineData(Full, "(Test-DrNode | Where-Object Id -eq node.room).Status", "Fail")]
    [InlineData(Full, "(Test-DrNode -MinFreePercent 0 | Where-Object Id -eq node.room).Status", "Pass")]
    [InlineData(Accepted + "9999-12-31 } }", "Test-DrReadiness node.* -Quiet", "True")]
    [InlineData(Accepted + "9999-12-31 } }", "(Test-DrReadiness node.room).Status", "Fail")]
    [InlineData(Accepted + "2020-12-31 } }", "Test-DrReadiness node.* -Quiet", "False")]
    [InlineData("runbook: /nonexistent", "(Test-DrReadiness runbook.current).Actual", "none")]
    [InlineData("", NoJob + " -Quiet", "False")]
    [InlineData("", "(" + NoJob + ").Status", "Warn")]
    [InlineData("", "(" + NoJob + " -Summary).Findings.Status", "Fail")]
    [InlineData("", NoJob + " -Quiet -FailOnWarning @()", "True")]
    [InlineData("failOnWarning: []", NoJob + " -Quiet", "True")]
    [InlineData("accepted: { schedule.configuration: { status: warn, reason: a, until: 9999-12-31 } }",
        NoJob + " -Quiet", "True")]
    [InlineData("", "Test-DrReadiness *.protection -Quiet", "False")]
    [InlineData("", "Test-DrReadiness *.readiness -Quiet", "True")]
    [InlineData("", "Test-DrReadiness *.readiness -Quiet -FailOnWarning *", "False")]
    [InlineData("failOnWarning: [schedule.readiness]", "Test-DrReadiness *.readiness -Quiet", "False")]
    public void The_topology_and_the_parameters_decide(string readiness, string script, string answer) =>
        Assert.Equal(answer, $"{Assert.Single(Run(readiness, script).Require().Output)}");

    [Theory]
    [InlineData("", "at most 2 h, complete")]
    [InlineData("-MaxConfigurationAge 30h", "at most 1 d 6 h, complete")]
    public void A_parameter_wins_over_the_topology_even_with_its_default_value(string parameter, string expected)
    {
        var run = Run("maxConfigurationAge: 2h", $"(Test-DrReadiness configuration.age {parameter}).Expected");

        Assert.Equal([expected], run.Require().As<string>());
    }

    private static ScriptRun Run(string readiness, string script)
    {
        using var topology = new TopologyFile(
            section: $"configuration: {{ directory: /nonexistent }}\nreadiness: {{ {readiness} }}");
        using var session = ModuleSession.Open(topology.Path);
        return session.Run(script);
    }
}
