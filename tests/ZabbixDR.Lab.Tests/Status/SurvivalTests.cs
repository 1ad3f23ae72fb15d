using System.Text.Json.Nodes;
using Xunit.Sdk;

namespace ZabbixDR.Lab.Tests;

/// <summary>
/// Test-DrSurvival predicts, then the loss really happens. What came must be what was predicted, row by row.
/// </summary>
[Collection(LabTestGroup.Name)]
[Trait("Category", "Extended")]
[Trait(TestMethod.MinutesTrait, "40")]
[Trait("Load", TestMethod.WaitingLoad)]
public sealed class SurvivalTests(LabFixture fixture) : IAsyncLifetime
{
    // On a quiet machine it takes less than 2 s, and less than 5 s after a loss. If hosts answer late, everything is
    // asked again for up to 15 s.
    private const double LongestLook = 25;
    private static readonly TimeSpan s_margin = TimeSpan.FromSeconds(45);

    // Patroni stops the primary this long after the quorum is lost, at the latest.
    private static readonly TimeSpan s_stop = TimeSpan.FromSeconds(30);
    private OperatorShell? _shell;

    public ValueTask InitializeAsync() => ValueTask.CompletedTask;

    public async ValueTask DisposeAsync()
    {
        if (_shell is not null) await _shell.DisposeAsync();
    }

    // The third etcd member is at site B. With the primary there, the lab is the mirror image of one that has both at
    // site A.
    [PowerShellTheory]
    [InlineData("pg-siteA")]
    [InlineData("pg-siteB")]
    public Task A_lost_site_or_link_is_seen_within_seconds_and_becomes_what_was_predicted(string leader) =>
        LoseAndResetAsync(leader, "site A", "site B", "link A-B");

    [PowerShellFact]
    public Task So_does_a_lost_host() => LoseAndResetAsync("pg-siteA", "pg-siteB", "etcd-3", "zbx-siteA", "pg-siteA");

    [PowerShellFact]
    public async Task So_does_each_site_and_the_link_with_the_third_etcd_member_at_a_site_of_its_own()
    {
        const string Name = "losec";
        string[] losses = ["site C", "site B", "link A-B", "site A"];
        var lab = await Lifecycle.UpAsync(
            new LabPlan(Name, fixture.Lab.Plan.Generation, "C"), Phases.Silent(), CancellationToken.None);
        try
        {
            await LoseEachAsync(lab, [.. losses.Select(lost => new Loss(lost, "pg-siteA"))]);
        }
        finally
        {
            await Lifecycle.DownAsync(Name, CancellationToken.None);
        }
    }

    // In failsafe mode the primary goes on without etcd while it reaches each other server, and only then. Lost sites
    // without this mode are above.
    [PowerShellTheory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Failsafe_mode_helps_where_only_etcd_is_lost_and_changes_nothing_where_a_site_is(bool isOn)
    {
        var lab = fixture.Lab;
        await RunAsync(lab, $"Set-PatroniConfiguration -FailsafeMode:${isOn} | Out-Null; @{{ }}");
        try
        {
            var etcd = new Loss("etcd-2", "pg-siteA", Before: "etcd-3");
            await LoseEachAsync(
                lab, isOn ? [etcd, new("site A", "pg-siteA"), new("site B", "pg-siteA")] : [etcd]);
        }
        finally
        {
            await lab.ResetAsync();
        }
    }

    private async Task LoseAndResetAsync(string leader, params string[] losses)
    {
        try
        {
            await LoseEachAsync(fixture.Lab, [.. losses.Select(lost => new Loss(lost, leader))]);
        }
        finally
        {
            await fixture.Lab.ResetAsync();
        }
    }

    private async Task LoseEachAsync(TwoSiteLab lab, IReadOnlyList<Loss> losses)
    {
        List<string> wrong = [];
        foreach (var loss in losses)
        {
            try
            {
                await LoseAsync(lab, loss);
            }
            catch (XunitException difference)
            {
                wrong.Add($"{loss}: {difference.Message}");
            }
        }

        Assert.True(wrong.Count == 0, string.Join('\n', wrong));
    }

    private async Task LoseAsync(TwoSiteLab lab, Loss loss)
    {
        await RunAsync(lab, $$"""
            if ((Get-PatroniCluster).Leader -ne '{{loss.Leader}}') {
                Invoke-PatroniSwitchover -Candidate {{loss.Leader}} | Out-Null
            }
            $healthy = 0
            while ($healthy -lt 3) {
                $isSynchronous = (Get-DrStatus).SyncStandbys.Count -gt 0
                $healthy = (Get-DrScenario).IsHealthy -and $isSynchronous ? $healthy + 1 : 0
                [Threading.Thread]::Sleep(1000)
            }
            @{ }
            """);
        await using var rows = await ConfirmedRows.BeginAsync(lab, TimeSpan.FromSeconds(0.2));
        try
        {
            await (loss.Before is null ? Task.CompletedTask : lab.KillAsync(loss.Before));
            await CompareAsync(lab, loss, rows);
        }
        finally
        {
            await MendAsync(lab, loss.Lost);
            await (loss.Before is null ? Task.CompletedTask : lab.StartAsync(loss.Before));
            await RunAsync(lab, LabPatroni.Rejoin(lab) + "\n@{ }");
            await lab.WaitHealthyAsync(TimeSpan.FromMinutes(5));
        }

        Assert.Equal(0, await rows.CountLostAsync());
    }

    private async Task CompareAsync(TwoSiteLab lab, Loss loss, ConfirmedRows rows)
    {
        var predicted = await RunAsync(lab, $$"""
            $loss = Test-DrSurvival | Where-Object Lost -eq '{{loss.Lost}}'
            @{
                Status = "$($loss.Status)"; Finding = $loss.Finding; Primary = "$($loss.Primary)"
                Outage = $loss.Outage.TotalSeconds; Next = "$($loss.Remediation)"
            }
            """);
        var finding = $"{predicted["Finding"]}";
        Assert.False($"{predicted["Status"]}" == nameof(CheckStatus.Error), $"no prediction: {finding}");
        var isBack = $"{predicted["Primary"]}".Length > 0;
        var outage = isBack ? TimeSpan.FromSeconds((double)predicted["Outage"]!) : s_stop;
        Assert.True(await rows.GrowsAsync(s_margin));
        await HarmAsync(lab, loss.Lost);

        var seen = await SeeAsync(lab);
        Assert.InRange((double)seen["Seconds"]!, 0, LongestLook);
        await Task.Delay(outage);
        Assert.True(isBack == await rows.GrowsAsync(s_margin), $"not as predicted: {finding}");
        Assert.True(!isBack || rows.Outage < outage + s_margin, $"no row for {rows.Outage}");
        var came = isBack
            ? $"no commit for {outage.TotalSeconds:0} s as predicted, {rows.Outage.TotalSeconds:0.0} s in fact"
            : "no commit until an operator acts, as predicted";
        Console.WriteLine($"{loss}: seen in {(double)seen["Seconds"]!:0.0} s; {came}");

        seen = await SeeAsync(lab);
        Assert.Equal($"{predicted["Primary"]}", $"{seen["Primary"]}");
        if (!isBack)
        {
            Assert.Equal($"{predicted["Next"]}", $"{seen["Next"]}");
        }
    }

    private Task<JsonNode> SeeAsync(TwoSiteLab lab) => RunAsync(lab, """
        $primary = (Get-DrStatus).Primary
        $clock = [Diagnostics.Stopwatch]::StartNew()
        $scenario = Get-DrScenario
        @{ Seconds = $clock.Elapsed.TotalSeconds; Next = "$($scenario.Next)"; Primary = "$primary" }
        """);

    // A new process would compile the module again for each script. Each script still has to log in anew.
    private async Task<JsonNode> RunAsync(TwoSiteLab lab, string script)
    {
        _shell ??= await OperatorShell.OpenAsync(lab, ModuleSession.Manifest, lab.TopologyFile, CancellationToken.None);
        _shell.Limit = TimeSpan.FromMinutes(10);
        var file = Path.Combine(lab.OperatorFolder, "survival.ps1");
        await File.WriteAllTextAsync(file, $"Connect-DrDeployment '{lab.TopologyFile}' | Out-Null\n{script}");
        return await _shell.AskAsync($"& '{file}'");
    }

    private static Task HarmAsync(TwoSiteLab lab, string lost) => lost.Split(' ') switch
    {
        ["link", _] => lab.CutAsync(),
        [.., var name] => lab.KillAsync(name),
        _ => throw new ArgumentException(lost, nameof(lost)),
    };

    private static Task MendAsync(TwoSiteLab lab, string lost) => lost.Split(' ') switch
    {
        ["link", _] => lab.HealAsync(),
        [.., var name] => lab.StartAsync(name),
        _ => throw new ArgumentException(lost, nameof(lost)),
    };

    /// <summary>A loss to be tried.</summary>
    /// <param name="Lost">As Test-DrSurvival names it.</param>
    /// <param name="Leader">The primary at that time.</param>
    /// <param name="Before">A host that is lost already, before anything is predicted.</param>
    private sealed record Loss(string Lost, string Leader, string? Before = null)
    {
        public override string ToString() => $"{Lost}{(Before is null ? "" : $" after {Before}")}, led by {Leader}";
    }
}
