using ZabbixDR.Engine.Checks;
using ZabbixDR.Engine.Initialization;
using ZabbixDR.Engine.Tests.Observation;

namespace ZabbixDR.Engine.Tests.Checks;

/// <summary>The lab shows that the command resolves what the summary says. These are the cases in between.</summary>
public sealed class SetupFindingsTests
{
    private const string New = "backup.exists configuration.age=none";

    [Theory]
    [InlineData($"{New} node.clock", New)]
    [InlineData($"{New} archiver.status backup.login topology.current repository.location", New)]
    [InlineData($"{New} stanza.status archiver.status", $"stanza.status archiver.status {New}")]
    [InlineData($"{New} cluster.primary", null)]
    [InlineData("backup.exists stanza.status archiver.status configuration.age=old", null)]
    [InlineData("configuration.age=none schedule.verify", null)]
    public void Only_a_deployment_that_never_had_backups_is_advised_to_initialize(string failing, string? grouped)
    {
        var checks = failing.Split(' ').Select(word => word.Split('=')).Select(parts =>
            new DrCheck { Id = parts[0], Status = CheckStatus.Fail, Finding = "found", Actual = parts[^1] });
        var plain = ReadinessSummary.Of(checks);

        var summary = SetupFindings.AddTo(plain, new SampleDeployment().Where(all => all).Topology);

        Assert.Equal(grouped is null, summary.SetupAdvice is null);
        Assert.Equal(
            grouped?.Split(' ').Select(word => word.Split('=')[0]) ?? [], summary.SetupFindings.Select(one => one.Id));
        Assert.Equal(plain.Findings, summary.Findings);
    }
}
