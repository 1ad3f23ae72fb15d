namespace ZabbixDR.Lab.Tests;

/// <summary>A cluster whose primary no longer has the history of its archive, or of its standby.</summary>
[Collection(LabTestGroup.Name)]
[Trait("Category", "Extended")]
[Trait(TestRun.GenerationTrait, "plain")]
public sealed class ClusterHistoryTests(LabFixture fixture) : RecoveryChain(fixture)
{
    private const string Marks = "SELECT count(*) FROM marks";

    private string _primary = "";
    private string _standby = "";

    private string Data => Lab.HostPaths.PostgresData;

    [Fact]
    public async Task A_standby_with_the_only_copy_of_commits_is_not_deleted_after_a_reset_of_the_WAL()
    {
        await BeginAsync();
        Run("Suspend-PatroniCluster");
        await QueryAsync("CHECKPOINT");
        await ArchiveAsync();
        await MarkAsync();
        await CauseAsync("reset_wal");
        await ResumeAsync();
        var reset = $"Reset-PatroniMember {_standby} -Force -Wait";
        Refuse(reset, "ReplicaHasUniqueWal");

        // The primary passes the standby's position, and the standby fetches the primary's segment over its own.
        await QueryAsync("CREATE TABLE filler AS SELECT generate_series(1, 20000)");
        await ArchiveAsync();
        await Task.Delay(TimeSpan.FromSeconds(6));
        var scenario = await ScenarioAsync("different histories");
        Assert.Contains($"only {_standby} has", scenario.Loses);
        Assert.Contains("was reset", Findings("recovery.window"));
        Refuse(reset, "ReplicaHasUniqueWal");
        Refuse($"{reset} -DiscardWal", "BackupCannotFollow");
        Assert.Equal("200", await Lab.QueryAsync(_standby, "zabbix", Marks));

        Run(scenario.Next!);
        Run((await ScenarioAsync("different histories")).Next!);

        await ScenarioAsync("Everything runs");
        Assert.Equal("", Findings("recovery.window, recovery.timeline"));
    }

    [Fact]
    public async Task A_reverted_primary_gets_the_report_that_the_archive_has_other_data_and_gets_it_back()
    {
        await BeginAsync();
        Run("Suspend-PatroniCluster");
        await CauseAsync("take_snapshot");
        for (var count = 0; count < 3; count++)
        {
            await QueryAsync("INSERT INTO marks SELECT generate_series(1, 100)");
            await ArchiveAsync();
        }

        await CauseAsync("revert_to_snapshot");
        await ResumeAsync();

        Assert.Contains("older data", Findings("recovery.timeline"));
        Refuse($"Reset-PatroniMember {_standby} -Force", "ReplicaHasUniqueWal");
        Run((await ScenarioAsync("archive has data")).Next!);

        Assert.Equal("300", await QueryAsync(Marks));
        await ScenarioAsync("Everything runs");
    }

    [Fact]
    public async Task A_standby_keeps_commits_that_a_reverted_primary_has_replaced_at_the_same_positions()
    {
        await BeginAsync();
        Run("Suspend-PatroniCluster");
        await QueryAsync("CHECKPOINT");
        await ArchiveAsync();
        await CauseAsync("take_snapshot");
        await MarkAsync();
        await CauseAsync("revert_to_snapshot");
        await QueryAsync("SET synchronous_commit = local; INSERT INTO marks SELECT generate_series(1, 20000)");
        await ResumeAsync();

        await ScenarioAsync("different histories");
        Refuse($"Reset-PatroniMember {_standby} -Force", "ReplicaHasUniqueWal");
        Assert.Equal("200", await Lab.QueryAsync(_standby, "zabbix", Marks));

        Run($"Reset-PatroniMember {_standby} -Force -DiscardWal -Wait");
        await ScenarioAsync("Everything runs");
        Run($"Reset-PatroniMember {_standby} -Force -Wait");
    }

    [Fact]
    public async Task A_segment_of_an_earlier_timeline_that_blocks_archiving_is_named_on_each_server()
    {
        await BeginAsync();
        var segment = await ArchiveAsync();
        Run("Invoke-PatroniSwitchover");
        await ScenarioAsync("Everything runs");

        // A second crash recovery of a reverted host writes such a segment.
        var stale = $"cd {Data}/pg_wal; rm -f archive_status/{segment}.done; runuser -u postgres -- sh -ec '"
            + $"[ -e {segment} ] || pgbackrest --stanza=zabbix archive-get {segment} $PWD/{segment}; "
            + $"echo other | dd of={segment} bs=1 seek=16777000 conv=notrunc; touch archive_status/{segment}.ready'";
        await ShellAsync(_primary, stale);
        var finding = Assert.Single(Run("Test-DrReadiness recovery.timeline").As<DrCheck>(), one => one.Node != null);
        Assert.Equal((_primary, CheckStatus.Fail), (finding.Node, finding.Status));
        Assert.Contains($"{segment}.done", finding.Remediation);

        await ShellAsync(_primary, $"mv {Data}/pg_wal/archive_status/{segment}.{{ready,done}}");
        await ShellAsync(_primary = _standby, stale);
        await QueryAsync("SELECT txid_current(), pg_switch_wal()");
        var scenario = await ScenarioAsync("earlier timeline");
        var command = scenario.Next![scenario.Next!.IndexOf(" sudo ", StringComparison.Ordinal)..];
        await ShellAsync(_primary, command);

        await ArchiveAsync();
        await ScenarioAsync("Everything runs");
        Assert.Equal("", Findings("recovery.window, recovery.timeline"));
    }

    private async Task BeginAsync()
    {
        _primary = await Lab.LeaderAsync();
        _standby = Lab.Plan.WithRole(LabPlan.PostgresRole).First(host => host.Name != _primary).Name;
        await QueryAsync("CREATE TABLE marks (n int)");
        Discover();
        Run($"Connect-DrDeployment {TopologyFile}; Enable-PgWalArchiving; Invoke-PgBackRestBackup Full");
    }

    // Patroni notices a start by hand only while it is paused (handle_starting_instance in ha.py).
    private async Task ResumeAsync()
    {
        var state = $"(Get-PatroniMember {_primary}).State -eq 'Running'";
        await Wait.UntilAsync(
            "Patroni to see its server",
            TimeSpan.FromMinutes(1),
            _ => Task.FromResult(Run(state).As<bool>() is [true] ? null : "stopped"),
            default);
        Run("Resume-PatroniCluster");
    }

    private async Task MarkAsync()
    {
        await QueryAsync("INSERT INTO marks SELECT generate_series(1, 200)");
        await Wait.UntilAsync(
            "the rows on the standby",
            TimeSpan.FromMinutes(1),
            async stop => await Lab.QueryAsync(_standby, "zabbix", Marks, stop) == "200" ? null : "late",
            default);
    }

    private Task<string> ArchiveAsync() => FaultScript.OfData(Lab).ArchiveWalAsync(_primary);

    private Task<string> CauseAsync(string function) => FaultScript.OfData(Lab).CallAsync(_primary, function);

    private Task<string> QueryAsync(string query) => Lab.QueryAsync(_primary, "zabbix", query);

    private Task<CommandOutcome> ShellAsync(string host, string line) =>
        Lab.ExecCheckedAsync(host, "bash", "-ec", line);
}
