using System.Security.Cryptography;

namespace ZabbixDR.Lab.Tests;

/// <summary>Plans that are saved, and run later or refused.</summary>
[Collection(LabTestGroup.Name)]
public sealed class PlanTests : IAsyncLifetime
{
    private const string Make = "New-DrPlan { Restore-EtcdSnapshot $snapshot }";
    private readonly LabFixture _fixture;
    private readonly string _folder = Directory.CreateTempSubdirectory("zabbixdr-plans-").FullName;
    private readonly string? _stateHome = Environment.GetEnvironmentVariable("XDG_STATE_HOME");
    private string _snapshot = "";

    public PlanTests(LabFixture fixture) => _fixture = fixture;

    private TwoSiteLab Lab => _fixture.Lab;

    private string Plan => Path.Combine(_folder, "plan.yaml");

    public async ValueTask InitializeAsync()
    {
        Environment.SetEnvironmentVariable("XDG_STATE_HOME", _folder);
        await EtcdctlAsync("put", "/zabbixdr-plan", "before");
        _snapshot = Assert.Single(_fixture.Session.Run("param($d) Save-EtcdSnapshot -Directory $d", _folder)
            .Require().As<EtcdSnapshot>()).Path;
        await EtcdctlAsync("put", "/zabbixdr-plan", "after");
    }

    public async ValueTask DisposeAsync()
    {
        Environment.SetEnvironmentVariable("XDG_STATE_HOME", _stateHome);
        Directory.Delete(_folder, recursive: true);
        foreach (var host in Lab.Hosts)
        {
            await Lab.ExecCheckedAsync(
                host.Name, "sh", "-c",
                $"rm -rf {Lab.HostPaths.EtcdData}/member.before-* /var/lib/zabbixdr/lock /var/lib/zabbixdr/runs");
        }

        await Lab.WaitHealthyAsync();
    }

    [Fact]
    public void A_point_in_time_plan_does_not_depend_on_which_etcd_member_answers_first()
    {
        var plans = Run(Lab.TopologyFile, "1..3 | ForEach-Object { New-DrPlan { Restore-PgPointInTime -Latest } }");

        Assert.All(plans.Require().As<DrPlan>(), plan => Assert.Contains(
            "Member = etcd-1",
            plan.Steps.Single(step => step.Id == "verify-configuration").ToString(),
            StringComparison.Ordinal));
    }

    [Fact]
    public void A_restore_that_is_forced_is_planned_as_such()
    {
        using (var file = File.OpenWrite(_snapshot))
        {
            file.SetLength(file.Length - SHA256.HashSizeInBytes);
        }

        Assert.Equal("SnapshotNotRestorable", ErrorOf(Run(Lab.TopologyFile, Make)));
        var plan = Assert.Single(
            Run(Lab.TopologyFile, "New-DrPlan { Restore-EtcdSnapshot $snapshot -Force }").Require().As<DrPlan>());
        Assert.Contains("Force = True", plan.Request?.ToString(), StringComparison.Ordinal);
        Assert.Contains(
            plan.Steps.SelectMany(step => step.Commands),
            command => command.Contains("--skip-hash-check", StringComparison.Ordinal));
    }

    [Fact]
    [Trait("Category", "Extended")]
    public async Task A_plan_is_saved_and_run_once()
    {
        var planned = Assert.Single(
            Run(Lab.TopologyFile, $"{Make} -OutFile $plan").Require().As<DrPlan>());
        var text = await File.ReadAllTextAsync(Plan);
        Assert.Contains("systemctl stop etcd.service", text, StringComparison.Ordinal);
        var timeline = await Lab.QueryAsync(
            await Lab.LeaderAsync(), "postgres", "SELECT timeline_id FROM pg_control_checkpoint()");
        Assert.Contains($"takes writes, timeline {timeline}", text, StringComparison.Ordinal);
        Run(Lab.TopologyFile, "[IO.FileInfo]$plan | Invoke-DrPlan -WhatIf").Require();
        Assert.Equal(
            "PlanOfAnotherDeployment",
            ErrorOf(Run(_fixture.TopologyWith("name: lab", "name: other"), "Invoke-DrPlan $plan -WhatIf")));
        Assert.Equal("after", await MarkAsync());

        var run = Assert.Single(Run(Lab.TopologyFile, "Invoke-DrPlan $plan -Confirm:$false").Require().As<DrRun>());

        Assert.Equal((planned.Id, DrRunStatus.Succeeded), (run.Id, run.Status));
        await Lab.WaitHealthyAsync();
        Assert.Equal("before", await MarkAsync());
        var again = Run(Lab.TopologyFile, "Invoke-DrPlan $plan -Confirm:$false").SingleError;
        Assert.Equal("PlanWasRun", again.FullyQualifiedErrorId.Split(',')[0]);
        Assert.Contains($"Resume-DrRun {run.Id}", again.ToString(), StringComparison.Ordinal);

        // What the first run took is what is expected of the next.
        var next = Assert.Single(Run(Lab.TopologyFile, Make).Require().As<DrPlan>());
        Assert.All(next.Steps.Where(step => step.Destructive), step => Assert.NotNull(step.Expected));
    }

    [Fact]
    [Trait("Category", "Extended")]
    public async Task A_plan_that_no_longer_fits_is_refused_with_every_difference()
    {
        Run(Lab.TopologyFile, $"{Make} -OutFile $plan").Require();
        Run(Lab.TopologyFile, "Invoke-DrPlan $plan -WhatIf").Require();
        Assert.Contains(
            "systemctl stop etcd.service", string.Join('\n', _fixture.Session.Shown), StringComparison.Ordinal);

        // Another snapshot under the same name, and another leader.
        ReplaceSnapshot();
        var old = await Lab.LeaderAsync();
        var leader = Lab.Hosts.Single(host => host.Has("postgres") && host.Name != old).Name;
        await SwitchoverAsync(old, leader);
        try
        {
            var error = Run(Lab.TopologyFile, "Invoke-DrPlan $plan -Confirm:$false").SingleError;

            Assert.Equal("PlanDrifted", error.FullyQualifiedErrorId.Split(',')[0]);
            var said = error.ToString();
            Assert.Contains($"first: planned {old}; found {leader}", said, StringComparison.Ordinal);
            Assert.Matches(
                $"{leader} PostgreSQL: planned database [0-9]+, takes no writes; "
                    + "found database [0-9]+, takes writes, timeline [0-9]+",
                said);
            Assert.Matches("snapshot: planned .*SHA-256 [0-9a-f]{64}.*; found .*SHA-256 [0-9a-f]{64}", said);
            Assert.Matches("step copy-etcd-1: its .*sha256.* changed", said);
            Assert.Equal("after", await MarkAsync());
            Assert.Empty(_fixture.Session.Run("Get-DrRun").Require().As<DrRun>());
        }
        finally
        {
            await SwitchoverAsync(leader, old);
        }
    }

    private ScriptRun Run(string topology, string script) => _fixture.Session.Run(
        $"param($t, $f) & {{ $PSDefaultParameterValues = @{{ '*:Topology' = $t }}; $snapshot = '{_snapshot}'; "
            + $"$plan = \"$f/plan.yaml\"; {script} }}",
        topology,
        _folder);

    private void ReplaceSnapshot() =>
        File.Move(
            Assert.Single(_fixture.Session.Run("param($d) Save-EtcdSnapshot -Directory $d", _folder)
                .Require().As<EtcdSnapshot>()).Path,
            _snapshot,
            overwrite: true);

    private static string ErrorOf(ScriptRun run) => run.SingleError.FullyQualifiedErrorId.Split(',')[0];

    private string Key(string name) => Path.Combine(_folder, name);

    private Task<string> PublicAsync(string name) => File.ReadAllTextAsync(Key(name) + ".pub");

    private async Task SwitchoverAsync(string from, string to)
    {
        await Lab.ExecCheckedAsync(
            from, "patronictl", "switchover", "--leader", from, "--candidate", to,
            "--force");
        await Lab.WaitHealthyAsync();
    }

    private async Task<string> MarkAsync() =>
        (await EtcdctlAsync("get", "--print-value-only", "/zabbixdr-plan")).Trim();

    private async Task<string> EtcdctlAsync(params string[] arguments) =>
        (await Lab.ExecCheckedAsync("etcd-1", ["etcdctl", .. arguments])).Output;
}
