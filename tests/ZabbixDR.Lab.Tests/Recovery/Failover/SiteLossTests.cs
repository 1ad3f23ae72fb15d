using System.Diagnostics;
using System.Globalization;
using System.Management.Automation;

namespace ZabbixDR.Lab.Tests;

/// <summary>
/// A site loses its power while a client writes, and the service continues at the other one. Each row that the client
/// was told of is counted. etcd-3 is at site B: its loss takes the quorum along, that of site A does not.
/// </summary>
[Collection(LabTestGroup.Name)]
[Trait(TestMethod.MinutesTrait, "25")]
public sealed class SiteLossTests(LabFixture fixture) : IAsyncLifetime
{
    private const string Table = "site_loss";
    private const string Leads = "pg-siteB is running, and is the primary";
    private const string Stop = "/run/lock/site-loss-stop";
    private static readonly TimeSpan s_limit = TimeSpan.FromMinutes(10);
    private readonly string _folder = Directory.CreateTempSubdirectory("zabbixdr-site-").FullName;
    private readonly string? _stateHome = Environment.GetEnvironmentVariable("XDG_STATE_HOME");

    /// <summary>The lines of a failover's journal.</summary>
    public static TheoryData<int?> Lines => JournalLines.UpTo(19);

    /// <summary>The seconds after which a lost site starts again. Each samples the same race.</summary>
    public static TheoryData<int> Delays => JournalLines.IsExhaustive ? [2, 8, 14] : [8];

    private TwoSiteLab Lab => fixture.Lab;

    public async ValueTask InitializeAsync()
    {
        Environment.SetEnvironmentVariable("XDG_STATE_HOME", _folder);
        await Lab.WaitHealthyAsync();

        // A failover that waited for the dead standby would not end in time.
        fixture.Session.Run("Set-PatroniConfiguration -Parameter @{ wal_sender_timeout = '10min' } -Confirm:$false")
            .Require();
        await Lab.QueryAsync(
            await Lab.LeaderAsync(), "zabbix", $"CREATE TABLE {Table} (n int); ALTER TABLE {Table} OWNER TO zabbix");
    }

    // The lost site, the quorum and the timelines are put back together.
    public async ValueTask DisposeAsync()
    {
        Environment.SetEnvironmentVariable("XDG_STATE_HOME", _stateHome);
        Directory.Delete(_folder, recursive: true);
        await Lab.ResetAsync();
    }

    [Fact]
    [Trait("Category", "Extended")]
    public async Task Without_a_quorum_the_service_continues_at_the_site_that_is_left_and_no_row_is_lost()
    {
        Assert.Equal("FencedNodeAnswers", Id(Failover("-To A -Fenced B").SingleError));
        await LeadAsync("pg-siteB");
        Assert.Equal("SiteNotLost", Id(Failover("-To A").SingleError));
        var writing = WriteAsync("pg-siteA");
        await WrittenAsync("pg-siteB", 20);

        await Lab.KillAsync("B");
        Assert.Equal("EtcdMemberNotFenced", Id(Failover("-To A").SingleError));
        var asked = DateTimeOffset.UtcNow;
        var run = Assert.Single(fixture.Session.Run(
            "param($t) Invoke-DrFailover -To A -Topology $t -Confirm:$false", TopologyWithHooks())
            .Require().As<DrRun>());

        Assert.Equal(DrRunStatus.Succeeded, run.Status);
        Assert.Equal(
            [$"fence B {run.Id}", $"dns A {run.Id}", $"tell A {run.Id}"], await File.ReadAllLinesAsync(Said));
        var rows = await EndAsync("pg-siteA", writing);
        await AllThereAsync("pg-siteA", rows);
        RequireSoon(rows, asked);
        Assert.Equal(Lab.Plan.HaNodeName("zbx-siteA"), await ActiveZabbixAsync("pg-siteA"));

        // The old majority ends itself where it reaches the survivor, and joins again.
        await Lab.StartAsync("B");
        fixture.Session.Run("Repair-EtcdQuorum -Confirm:$false").Require();
        fixture.Session.Run(LabPatroni.Rejoin(Lab)).Require();
        await Lab.WaitHealthyAsync();
        Assert.Equal("pg-siteA", await Lab.LeaderAsync());
    }

    [Fact]
    [Trait("Category", "Extended")]
    public async Task With_a_quorum_it_continues_too_DNS_follows_and_a_dropped_table_comes_back_without_the_lost_site()
    {
        await LeadAsync("pg-siteA");
        fixture.Session.Run("Invoke-PgBackRestBackup Full -Confirm:$false").Require();
        var writing = WriteAsync("pg-siteB");
        await WrittenAsync("pg-siteA", 20);

        var topology = await Lab.StartEdgeAsync();
        await Lab.KillAsync("A");
        const string Command = "param($t) Invoke-DrFailover B -Fenced A -Topology $t";
        fixture.Session.Run($"{Command} -WhatIf", topology).Require();
        Assert.Equal(Lab.Plan.Host("zbx-siteA").Address, await FrontendInDnsAsync());
        var asked = DateTimeOffset.UtcNow;
        Assert.Single(fixture.Session.Run($"{Command} -Confirm:$false", topology).Require().As<DrRun>());
        Assert.Equal(Lab.Plan.Host("zbx-siteB").Address, await FrontendInDnsAsync());

        var rows = await EndAsync("pg-siteB", writing);
        await AllThereAsync("pg-siteB", rows);
        RequireSoon(rows, asked);

        var target = await Lab.QueryAsync("pg-siteB", "zabbix", "SELECT clock_timestamp()");
        await Lab.QueryAsync("pg-siteB", "zabbix", $"DROP TABLE {Table}");
        var restore = "param($t) Restore-PgPointInTime $t -Confirm:$false";
        var refused = fixture.Session.Run(restore, target).SingleError;
        Assert.Equal(("ServerNotFenced", "pg-siteA"), (Id(refused), refused.TargetObject));
        fixture.Session.Run($"{restore} -Fenced A", target).Require();
        await AllThereAsync("pg-siteB", rows);

        await Lab.StartAsync("A");
        fixture.Session.Run(LabPatroni.Rejoin(Lab)).Require();
        await Lab.WaitHealthyAsync();
        await AllThereAsync("pg-siteB", rows);
    }

    [Fact]
    [Trait("Category", "Extended")]
    public async Task A_survivor_that_was_not_synchronous_is_promoted_only_by_force_and_loses_what_was_said()
    {
        await LeadAsync("pg-siteA");
        await InsertAsync("pg-siteA", 1, 100);
        await Lab.ExecCheckedAsync("pg-siteB", "systemctl", "stop", "patroni");
        await UntilAsync(
            "Patroni to name no synchronous standby",
            async () => await Lab.QueryAsync("pg-siteA", "postgres", "SHOW synchronous_standby_names") == "");
        await InsertAsync("pg-siteA", 101, 150);
        await Lab.KillAsync("A");
        await Lab.ExecCheckedAsync("pg-siteB", "systemctl", "start", "patroni");
        await UntilAsync("the standby to answer", () => TryAsync("pg-siteB", "SELECT 1"));

        var refused = Failover("-To B -Fenced A").SingleError;
        Assert.Equal("SurvivorMayLackCommits", Id(refused));
        Assert.Contains("what was committed after", refused.Exception.Message, StringComparison.Ordinal);
        Assert.Single(Failover("-To B -Fenced A -Force").Require().As<DrRun>());

        Assert.Equal("100", await Lab.QueryAsync("pg-siteB", "zabbix", $"SELECT count(*) FROM {Table}"));
    }

    [Fact]
    [Trait("Category", "Extended")]
    public async Task After_a_split_brain_the_foreign_timeline_is_found_and_removed_before_a_restart_ends_the_service()
    {
        await LeadAsync("pg-siteA");
        await Lab.KillAsync("B");
        Assert.Single(Failover("-To A -Fenced B").Require().As<DrRun>());

        // The old majority returns behind the cut, and a second primary writes.
        await Lab.CutAsync();
        await Lab.StartAsync("B");
        await UntilAsync("a second primary", () => TryAsync("pg-siteB", $"INSERT INTO {Table} VALUES (1)"));
        await ArchiveTimelineAsync("pg-siteB");
        await Lab.ExecCheckedAsync("etcd-2", "systemctl", "stop", "etcd");
        await Lab.ExecCheckedAsync("etcd-3", "systemctl", "stop", "etcd");
        await Lab.ExecCheckedAsync("pg-siteB", "systemctl", "stop", "patroni");
        await Lab.HealAsync();

        Assert.Equal(CheckStatus.Fail, Readiness().Status);
        Assert.Contains("Remove-PgForeignTimeline", Readiness().Remediation, StringComparison.Ordinal);
        fixture.Session.Run("Remove-PgForeignTimeline -Confirm:$false").Require();
        Assert.Equal(CheckStatus.Pass, Readiness().Status);
        Assert.NotEmpty(fixture.Session.Run("Get-PgKeptData").Require().As<PgKeptData>());
        Assert.Equal(
            "ForeignTimelineMissing", Id(fixture.Session.Run("Remove-PgForeignTimeline -Confirm:$false").SingleError));

        await Lab.ExecCheckedAsync("pg-siteA", "systemctl", "restart", "patroni");
        await UntilAsync(
            "the right primary to serve after its restart",
            () => TryAsync("pg-siteA", $"INSERT INTO {Table} VALUES (2)"));
    }

    [Fact]
    [Trait("Category", "Extended")]
    public async Task If_the_old_members_run_without_the_site_of_the_failover_that_site_is_rebuilt()
    {
        await LeadAsync("pg-siteA");
        fixture.Session.Run("Backup-DrConfiguration -Confirm:$false").Require();
        await Lab.KillAsync("B");
        Assert.Single(Failover("-To A -Fenced B").Require().As<DrRun>());
        await InsertAsync("pg-siteA", 1, 100);
        await Lab.KillAsync("A");
        await Lab.StartAsync("B");
        await UntilAsync("the old site to write", () => TryAsync("pg-siteB", $"INSERT INTO {Table} VALUES (0)"));
        await ArchiveTimelineAsync("pg-siteB");

        DrScenario? found = null;
        await UntilAsync("Get-DrScenario to name the old cluster", () =>
        {
            found = Assert.Single(fixture.Session.Run("Get-DrScenario").Require().As<DrScenario>());
            Assert.DoesNotContain("rejoin by themselves", found.Alone, StringComparison.Ordinal);
            return Task.FromResult(found.Alone.StartsWith("site A does not rejoin", StringComparison.Ordinal));
        });
        await Lab.ReplaceAsync("A");
        fixture.Session.Run($"{found!.Next} -Confirm:$false").Require();

        await FollowAdviceAsync();
        Assert.Equal("pg-siteB", await Lab.LeaderAsync());
    }

    // PostgreSQL at site A never gets beyond its start: the archive has a timeline that it cannot follow.
    [Fact]
    [Trait("Category", "Extended")]
    public async Task A_site_that_missed_what_the_other_one_did_before_its_loss_gets_it_from_the_archive()
    {
        await LeadAsync("pg-siteA");
        await Lab.KillAsync("A");
        await UntilAsync(
            "site B to go on alone",
            () => TryAsync("pg-siteB", $"INSERT INTO {Table} SELECT generate_series(1, 100)"));
        await ArchiveTimelineAsync("pg-siteB");
        await Lab.KillAsync("B");
        await Lab.StartAsync("A");

        await KilledOperator.RunUntilAsync(
            Lab, _folder, "Invoke-DrFailover -To A -Fenced B -Confirm:$false", "promote");
        fixture.Session.Run(
            "Get-DrLock -ErrorAction Ignore | Remove-DrLock -Reason 'site B went on' -Confirm:$false").Require();
        var next = "";
        await UntilAsync("Get-DrScenario to name the way out", () =>
        {
            next = Assert.Single(fixture.Session.Run("Get-DrScenario").Require().As<DrScenario>()).Next;
            return Task.FromResult(next == "Restore-PgPointInTime -Latest -Node pg-siteA -Fenced B");
        });
        fixture.Session.Run($"{next} -Confirm:$false").Require();

        Assert.Equal("100", await Lab.QueryAsync("pg-siteA", "zabbix", $"SELECT count(*) FROM {Table}"));
    }

    [Fact]
    [Trait("Category", "Extended")]
    public async Task A_recovery_that_loses_its_site_is_abandoned_and_repeated_at_the_other_one()
    {
        await LeadAsync("pg-siteA");
        await InsertAsync("pg-siteA", 1, 100);
        var recovery = Task.Run(() => fixture.Session.Run("Restore-PgPointInTime -Latest -Confirm:$false"));
        await UntilAsync(
            "the restore to begin",
            async () => (await Lab.ExecAsync("pg-siteA", "sh", "-c", "ls -d /var/lib/zabbixdr/units/*-restore-*"))
                .Succeeded);
        await Lab.KillAsync("A");

        Assert.Equal("StepFailed", Id((await recovery.WaitAsync(TimeSpan.FromMinutes(3))).SingleError));
        fixture.Session.Run(
            "Get-DrLock -ErrorAction Ignore | Remove-DrLock -Reason 'site A is lost' -Confirm:$false").Require();
        fixture.Session.Run("Restore-PgPointInTime -Latest -Node pg-siteB -Fenced A -Confirm:$false").Require();

        Assert.Equal("100", await Lab.QueryAsync("pg-siteB", "zabbix", $"SELECT count(*) FROM {Table}"));
    }

    [Fact]
    [Trait("Category", "Extended")]
    public async Task A_backup_that_loses_its_site_ends_and_the_next_one_is_made_at_the_other()
    {
        await LeadAsync("pg-siteA");
        var backup = Task.Run(() => fixture.Session.Run("Invoke-PgBackRestBackup Full -Confirm:$false"));
        await UntilAsync(
            "the backup to begin",
            async () => (await Lab.ExecAsync("pg-siteA", "pgrep", "-x", "pgbackrest")).Succeeded);
        await Lab.KillAsync("A");

        Assert.NotEmpty((await backup.WaitAsync(TimeSpan.FromMinutes(3))).Errors);
        Assert.Single(Failover("-To B -Fenced A").Require().As<DrRun>());
        var set = Assert.Single(
            fixture.Session.Run("Invoke-PgBackRestBackup Full -Confirm:$false").Require().As<PgBackRestBackup>());
        Assert.Equal("pg-siteB", set.Source);
    }

    [Theory]
    [MemberData(nameof(Lines))]
    [Trait("Category", "Extended")]
    public async Task A_killed_failover_is_resumed(int? line)
    {
        await LeadAsync("pg-siteA");
        await InsertAsync("pg-siteA", 1, 100);
        await Lab.KillAsync("B");
        await KilledOperator.InterruptAsync(Lab, _folder, "Invoke-DrFailover -To A -Fenced B -Confirm:$false", line);

        var run = Assert.Single(
            fixture.Session.Run("Get-DrRun -ErrorAction Ignore | Resume-DrRun -Confirm:$false").Require().As<DrRun>());

        Assert.Equal(DrRunStatus.Succeeded, run.Status);
        await InsertAsync("pg-siteA", 101, 101);
        Assert.Equal("101", await Lab.QueryAsync("pg-siteA", "zabbix", $"SELECT count(*) FROM {Table}"));
    }

    // The old majority returns while its successor is being made, and reaches the survivor.
    [Theory]
    [MemberData(nameof(Delays))]
    [Trait("Category", "Extended")]
    public async Task A_lost_site_that_starts_in_the_middle_of_the_failover_costs_no_row(int seconds)
    {
        await LeadAsync("pg-siteB");
        var writing = WriteAsync("pg-siteA");
        await WrittenAsync("pg-siteB", 20);
        await Lab.KillAsync("B");
        var failover = Task.Run(() => Failover("-To A -Fenced B"));
        await Task.Delay(TimeSpan.FromSeconds(seconds));
        await Lab.StartAsync("B");

        // It is stopped if the site answers in time: then nothing is changed, or the run can be resumed.
        foreach (var error in (await failover).Errors)
        {
            Console.WriteLine(error);
        }

        var resumed = fixture.Session.Run(
            "Get-DrRun | Where-Object Status -in Failed, Unfinished | Resume-DrRun -Confirm:$false");
        if (resumed is not { Terminated: null, Errors: [] })
        {
            Assert.Matches($"{Leads}|is (powered on|running) again", resumed.SingleError.Exception.Message);
            fixture.Session.Run("Get-DrLock | Remove-DrLock -Reason 'site B is back' -Confirm:$false").Require();
        }

        await FollowAdviceAsync();
        await AllThereAsync(await Lab.LeaderAsync(), await EndAsync("pg-siteA", writing));
    }

    [Fact]
    [Trait("Category", "Extended")]
    public async Task A_lost_primary_that_is_back_and_leads_stops_the_run_until_a_switchover()
    {
        const string Resume = "Get-DrRun -ErrorAction Ignore | Resume-DrRun -Confirm:$false";
        await LeadAsync("pg-siteB");
        await InsertAsync("pg-siteB", 1, 100);
        await Lab.KillAsync("B");
        await KilledOperator.RunPastAsync(
            Lab, _folder, "Invoke-DrFailover -To A -Fenced B -Confirm:$false", "remove-drop-in-etcd-1");

        // The standby must not win the race, however long the other host takes to start.
        await Lab.ExecCheckedAsync("pg-siteA", "systemctl", "stop", "patroni");
        await Lab.StartAsync("pg-siteB");
        await UntilAsync("the old primary to lead", () => TryAsync("pg-siteB", "CREATE TEMPORARY TABLE t ()"));
        await Lab.ExecCheckedAsync("pg-siteA", "systemctl", "start", "patroni");

        Assert.Contains(Leads, fixture.Session.Run(Resume).SingleError.Exception.Message, StringComparison.Ordinal);
        await Lab.ExecCheckedAsync("pg-siteA", "patronictl", "switchover", "--candidate", "pg-siteA", "--force");

        var run = Assert.Single(fixture.Session.Run(Resume).Require().As<DrRun>());
        Assert.Equal(DrRunStatus.Succeeded, run.Status);
        Assert.Equal("100", await Lab.QueryAsync("pg-siteA", "zabbix", $"SELECT count(*) FROM {Table}"));
    }

    private async Task FollowAdviceAsync()
    {
        const string Script =
            """
            $found = Get-DrScenario
            if ($found.Next -eq 'Repair-EtcdQuorum') { $null = Repair-EtcdQuorum -Confirm:$false }
            if ($found.Next -match '^(Reset-PatroniMember|Invoke-PgBackRestBackup) ') {
                $null = & ([scriptblock]::Create("$($found.Next) -Confirm:`$false"))
            }
            $found
            """;
        for (var clock = Stopwatch.StartNew(); ; await Task.Delay(2000))
        {
            var found = Assert.Single(fixture.Session.Run(Script).Require().As<DrScenario>());
            if (found.IsHealthy)
            {
                break;
            }

            Assert.True(clock.Elapsed < s_limit, $"the advice is still {found.Next}");
        }

        await Lab.WaitHealthyAsync();
    }

    private async Task<string> FrontendInDnsAsync() =>
        (await Lab.ExecCheckedAsync("zbx-siteB", "dig", "+short", "@127.0.0.1", "zabbix.lab")).Output.Trim();

    private string Said => Path.Combine(_folder, "said");

    private string TopologyWithHooks() => fixture.TopologyWith(
        "\nsites:",
        $"""

        hooks:
          fence: "echo >>{Said} fence"
          dnsUpdate: "echo >>{Said} dns"
          notify: "echo >>{Said} tell"
        sites:
        """);

    private DrCheck Readiness() =>
        Assert.Single(fixture.Session.Run("Test-DrReadiness recovery.timeline").Require().As<DrCheck>());

    private ScriptRun Failover(string parameters) =>
        fixture.Session.Run($"Invoke-DrFailover {parameters} -Confirm:$false");

    private static string Id(ErrorRecord error) => error.FullyQualifiedErrorId.Split(',')[0];

    private async Task LeadAsync(string server)
    {
        if (await Lab.LeaderAsync() != server)
        {
            fixture.Session.Run($"Invoke-PatroniSwitchover {server} -Confirm:$false").Require();
            await Lab.WaitHealthyAsync();
        }
    }

    private async Task ArchiveTimelineAsync(string server)
    {
        var segment = await Lab.QueryAsync(server, "zabbix", "SELECT pg_walfile_name(pg_switch_wal())");
        var archived = $"SELECT last_archived_wal >= '{segment}' COLLATE \"C\" FROM pg_stat_archiver";
        await UntilAsync(
            "its timeline to be archived", async () => await Lab.QueryAsync(server, "zabbix", archived) == "t");
    }

    private async Task<bool> TryAsync(string server, string sql) =>
        (await Lab.TryQueryAsync(server, "zabbix", sql, default)).Succeeded;

    private Task<string> InsertAsync(string server, int first, int last) =>
        Lab.QueryAsync(server, "zabbix", $"INSERT INTO {Table} SELECT generate_series({first}, {last})");

    // A client of both servers, on a host of the site that is left. It prints each row that was confirmed to it, and
    // when.
    private async Task<CommandOutcome> WriteAsync(string host)
    {
        const string Script =
            """
            n=0
            while [ ! -e "$3" ]; do
                n=$((n + 1))
                PGPASSWORD=$1 PGCONNECT_TIMEOUT=2 timeout 5 "$4" -XAtq "$2" -c "INSERT INTO site_loss VALUES ($n)" \
                    2>/dev/null && echo "$n $(date +%s%3N)"
                sleep 0.3
            done
            """;
        const string Read = "sed -n 's/^DBPassword=//p' /etc/zabbix/zabbix_server.conf";
        var password = (await Lab.ExecCheckedAsync("zbx-siteA", "sh", "-c", Read)).Output.Trim();
        var servers = $"{Lab.Plan.Host("pg-siteA").Address},{Lab.Plan.Host("pg-siteB").Address}";
        var connection = $"host={servers} dbname=zabbix user=zabbix target_session_attrs=read-write";
        string[] bash = ["bash", "-c", Script, "sh", password, connection, Stop, Lab.PsqlProgram];
        return await Lab.ExecAsync(host, bash, s_limit);
    }

    private Task WrittenAsync(string server, int rows) => UntilAsync(
        $"{rows} rows",
        async () => await Lab.QueryAsync(server, "zabbix", $"SELECT count(*) >= {rows} FROM {Table}") == "t");

    private async Task<IReadOnlyList<(int Row, DateTimeOffset At)>> EndAsync(string host, Task<CommandOutcome> writing)
    {
        await Lab.ExecCheckedAsync(host, "touch", Stop);
        var lines = (await writing).Output.Split('\n', StringSplitOptions.RemoveEmptyEntries);
        return
        [
            .. lines.Select(line => line.Split(' ')).Select(parts => (
                int.Parse(parts[0], CultureInfo.InvariantCulture),
                DateTimeOffset.FromUnixTimeMilliseconds(long.Parse(parts[1], CultureInfo.InvariantCulture)))),
        ];
    }

    private async Task AllThereAsync(string server, IReadOnlyList<(int Row, DateTimeOffset At)> rows)
    {
        var there = (await Lab.QueryAsync(server, "zabbix", $"SELECT DISTINCT n FROM {Table}")).Split('\n');
        Assert.Empty(rows.Select(row => row.Row.ToString(CultureInfo.InvariantCulture)).Except(there));
    }

    // On a quiet machine it takes less than 25 s. Others may be at work here.
    private static void RequireSoon(IReadOnlyList<(int Row, DateTimeOffset At)> rows, DateTimeOffset asked)
    {
        var first = rows.First(row => row.At > asked).At - asked;
        Console.WriteLine($"From the command to the first row: {first.TotalSeconds:0.0} s");
        Assert.True(first < TimeSpan.FromMinutes(2), $"the first row came {first} after the command");
    }

    private async Task<string> ActiveZabbixAsync(string server) =>
        await Lab.QueryAsync(server, "zabbix", "SELECT name FROM ha_node WHERE status = 3");

    private static async Task UntilAsync(string what, Func<Task<bool>> isSo)
    {
        for (var clock = Stopwatch.StartNew(); !await isSo(); await Task.Delay(500))
        {
            Assert.True(clock.Elapsed < TimeSpan.FromMinutes(3), $"waited in vain for {what}");
        }
    }
}
