namespace ZabbixDR.Lab.Tests;

/// <summary>A plan that 1.0.0 has saved runs unchanged.</summary>
[Collection(LabTestGroup.Name)]
[Trait("Generation", "plain")]
public sealed class ReleasedPlanTests(LabFixture fixture) : IAsyncLifetime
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
