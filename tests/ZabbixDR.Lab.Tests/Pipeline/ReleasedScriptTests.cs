namespace ZabbixDR.Lab.Tests;

/// <summary>Files of 1.0.0 run unchanged. Its other scripts are in <see cref="ExampleScriptTests"/>.</summary>
[Collection(LabTestGroup.Name)]
[Trait("Generation", "plain")]
public sealed class ReleasedScriptTests(LabFixture fixture) : IAsyncLifetime
{
    private static readonly string s_release = Repository.In("tests/Released/1.0.0");

    private TwoSiteLab Lab => fixture.Lab;

    public Task InitializeAsync() => Lab.WaitHealthyAsync();

    public Task DisposeAsync() => Lab.ResetAsync();

    [Fact]
    public async Task A_saved_failover_runs_and_its_tasks_reach_a_warning_variable()
    {
        using var session = ModuleSession.Open(Lab.TopologyFile);
        await Lab.KillAsync("B");

        var results = session.Run(
            "param($plan) Invoke-DrPlan $plan -Confirm:$false -WarningVariable tasks; \"$tasks\"",
            $"{s_release}/plans/Failover.json").Require().Output;

        Assert.Equal(DrRunStatus.Succeeded, ((DrRun)results[0].BaseObject).Status);
        Assert.Contains("keep the fence", $"{results[1]}", StringComparison.Ordinal);
        Assert.DoesNotContain("earlier version", $"{results[1]}", StringComparison.Ordinal);
        Assert.Equal("f", await Lab.QueryAsync("pg-siteA", "zabbix", "SELECT pg_is_in_recovery()"));
    }

    [PowerShellFact]
    [Trait("Category", "Campaign")]
    public async Task The_scripts_of_the_demo_prepare_and_back_up_the_deployment_and_bring_back_a_table()
    {
        const string Count = $"SELECT count(*) FROM {Demo.Table}";
        var (primary, topology) = (await Lab.LeaderAsync(), await File.ReadAllTextAsync(Lab.TopologyFile));
        try
        {
            DemoTopology.Write(Lab);
            await RunAsync("prepare.ps1");
            Assert.Contains("Verdict : READY", await RunAsync("first-backup.ps1"), StringComparison.Ordinal);
            var rows = await Lab.QueryAsync(primary, "zabbix", $"{Count}; DROP TABLE {Demo.Table}");

            await RunAsync("restore-table.ps1");

            Assert.Equal(rows, await Lab.QueryAsync(primary, "zabbix", Count));
        }
        finally
        {
            await File.WriteAllTextAsync(Lab.TopologyFile, topology);
            File.Delete(Path.Combine(Lab.OperatorFolder, "configuration.key"));
        }
    }

    private async Task<string> RunAsync(string script)
    {
        var text = $"$PSStyle.OutputRendering = 'PlainText'; Import-Module '{ModuleSession.Manifest}'; "
            + $"Connect-DrDeployment ./zabbixdr.yaml; & '{s_release}/examples/{script}'";
        var outcome = await new ExternalCommand(PowerShellFactAttribute.Program!.FullName, "-NoProfile", "-c", text)
        {
            Limit = TimeSpan.FromMinutes(10),
            WorkingDirectory = Lab.OperatorFolder,
        }.RunAsync();
        Assert.True(outcome.Succeeded, outcome.Output + outcome.Error);
        return outcome.Output;
    }
}
