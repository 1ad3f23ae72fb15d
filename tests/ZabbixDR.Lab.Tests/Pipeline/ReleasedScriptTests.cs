namespace ZabbixDR.Lab.Tests;

/// <summary>Files of 1.0.0 run unchanged. Its other scripts are in <see cref="ExampleScriptTests"/>.</summary>
[Collection(LabTestGroup.Name)]
[Trait("Generation", "plain")]
public sealed class ReleasedScriptTests(LabFixture fixture) : IAsyncLifetime
{
    private static readonly string s_release = Repository.In("tests/Released/1.0.0");

    // A plan runs only once, so its journal must not stay on this machine.
    private readonly string _state = Directory.CreateTempSubdirectory("zabbixdr-released-").FullName;

    private TwoSiteLab Lab => fixture.Lab;

    public async ValueTask InitializeAsync() => await Lab.WaitHealthyAsync();

    public async ValueTask DisposeAsync()
    {
        Directory.Delete(_state, recursive: true);
        await Lab.ResetAsync();
    }

    [PowerShellFact]
    public async Task A_saved_failover_runs_and_its_tasks_reach_a_warning_variable()
    {
        await Lab.KillAsync("B");

        var log = await RunAsync(
            $"$run = Invoke-DrPlan '{s_release}/plans/Failover.json' -Confirm:$false -WarningVariable tasks "
            + "3>$null 6>$null; \"$($run.Status): $tasks\"");

        Assert.Matches("(?s)Succeeded: .*keep the fence", log);
        Assert.DoesNotContain("earlier version", log, StringComparison.Ordinal);
        Assert.Equal("f", await Lab.QueryAsync("pg-siteA", "zabbix", "SELECT pg_is_in_recovery()"));
    }

    [PowerShellFact]
    [Trait("Category", "Extended")]
    public async Task The_scripts_of_the_demo_prepare_and_back_up_the_deployment_and_bring_back_a_table()
    {
        const string Count = $"SELECT count(*) FROM {Demo.Table}";
        var (primary, topology) = (await Lab.LeaderAsync(), await File.ReadAllTextAsync(Lab.TopologyFile));
        try
        {
            DemoTopology.Write(Lab);
            await RunExampleAsync("prepare.ps1");
            Assert.Contains("Verdict : READY", await RunExampleAsync("first-backup.ps1"), StringComparison.Ordinal);
            var rows = await Lab.QueryAsync(primary, "zabbix", $"{Count}; DROP TABLE {Demo.Table}");

            await RunExampleAsync("restore-table.ps1");

            Assert.Equal(rows, await Lab.QueryAsync(primary, "zabbix", Count));
        }
        finally
        {
            await File.WriteAllTextAsync(Lab.TopologyFile, topology);
            File.Delete(Path.Combine(Lab.OperatorFolder, "configuration.key"));
        }
    }

    private Task<string> RunExampleAsync(string name) => RunAsync($"& '{s_release}/examples/{name}'");

    private async Task<string> RunAsync(string script)
    {
        var text = $"$PSStyle.OutputRendering = 'PlainText'; Import-Module '{ModuleSession.Manifest}'; "
            + $"Connect-DrDeployment ./zabbixdr.yaml; {script}";
        var outcome = await new ExternalCommand(PowerShellFactAttribute.Program!.FullName, "-NoProfile", "-c", text)
        {
            Limit = TimeSpan.FromMinutes(10),
            WorkingDirectory = Lab.OperatorFolder,
            Variables = new Dictionary<string, string> { ["XDG_STATE_HOME"] = _state },
        }.RunAsync();
        Assert.True(outcome.Succeeded, outcome.Output + outcome.Error);
        return outcome.Output;
    }
}
