using ZabbixDR.Engine.Observation;
using ZabbixDR.Engine.Observation.Diagnosis;
using ZabbixDR.Engine.PgBackRest.Info;
using ZabbixDR.Engine.Postgres;
using ZabbixDR.Engine.Runs.Waits;
using ZabbixDR.Engine.Status;
using ZabbixDR.Engine.Tests.Observation;
using ZabbixDR.Engine.Zabbix;
using static ZabbixDR.Engine.Tests.Observation.SampleDeployment;
using static ZabbixDR.Engine.Tests.Observation.SampleDiagnosis;

namespace ZabbixDR.Engine.Tests.Status;

/// <summary>"Everything runs" needs evidence, and a title names the worst effect first.</summary>
public sealed class ScenarioEvidenceTests
{
    private static readonly SampleDeployment s_healthy = new();

    [Theory]
    [InlineData(8, 500, false)]
    [InlineData(400, 0, false)]
    [InlineData(400, 500, true)]
    public void A_primary_needs_space_and_inodes_for_its_next_segment(int free, int inodes, bool isHealthy) =>
        Assert.Equal(
            isHealthy, ScenarioRules.Of(((DeploymentState)s_healthy).WithWalDisk(A, free * MiB, inodes)).IsHealthy);

    [Fact]
    public void The_slot_that_fills_the_disk_is_named_before_a_missing_host()
    {
        ReplicationSlot slot = new("old_report_server", IsActive: false, 560 * MiB, IsLimited: false);
        var state = s_healthy.Without("zbx-siteB").WhereFacts(A, facts => facts with { Slots = [slot] });

        var scenario = ScenarioRules.Of(state.WithWalDisk(A, 8 * MiB));

        Assert.Equal("The primary pg-siteA cannot continue writing: its disk is full", scenario.Title);
        Assert.Contains("inactive replication slot old_report_server", scenario.Cause, StringComparison.Ordinal);
        Assert.Contains("Never delete files in pg_wal", scenario.Decision, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(null, "ssh pg-siteB.example sudo du -x --max-depth=5 -h --threshold=47185920 /data")]
    [InlineData("/data/main.before-1", "Get-PgKeptData pg-siteB")]
    public void The_next_command_shows_what_fills_a_disk(string? kept, string next)
    {
        var state = s_healthy.WhereNode(B, node => node with { KeptData = kept is null ? [] : [kept] });

        var scenario = ScenarioRules.Of(state.WithWalDisk(B, MiB));

        Assert.Equal(next, scenario.Next);
        Assert.EndsWith(kept ?? "free", scenario.Cause, StringComparison.Ordinal);
    }

    [Fact]
    public void A_repository_that_is_not_mounted_is_named_as_the_cause_of_a_full_wal_disk()
    {
        var full = ((DeploymentState)s_healthy).WithWalDisk(A, MiB);
        var repository = full.Topology.PgBackRest!.Repositories.First() with { Mount = "/mnt/backup" };

        var scenario = ScenarioRules.Of(new DeploymentState(full.Readings with { Unmounted = [(A, repository)] }));

        Assert.Contains("repository 1 is not mounted there", scenario.Cause, StringComparison.Ordinal);
        Assert.Matches("(?i)mount", scenario.Next);
    }

    [Theory]
    [InlineData("/data", true)]
    [InlineData("/pgwal", false)]
    public void Kept_data_fills_only_the_file_system_of_the_data(string walMount, bool isFilled)
    {
        var state = ((DeploymentState)s_healthy).WithWalDisk(A, MiB);
        var wal = state.Node(A).Disks.Value![0] with { MountPoint = walMount };
        var data = wal with { Path = "/data/main", MountPoint = "/data" };

        Assert.Equal(isFilled, NodeDisks.HoldsKeptData([wal, data], wal));
    }

    [Fact]
    public void No_monitoring_is_named_and_repaired_before_a_stopped_standby()
    {
        var scenario = ScenarioRules.Of(s_healthy with { Stopped = ["zbx-siteA", "zbx-siteB", B] });

        Assert.StartsWith("Nothing is monitored", scenario.Title, StringComparison.Ordinal);
        Assert.Equal("ssh zbx-siteA.example sudo systemctl start zabbix-server", scenario.Next);
    }

    [Fact]
    public void No_monitoring_is_named_before_the_missing_hosts() => Assert.Equal(
        "Nothing is monitored. zbx-siteA does not answer",
        ScenarioRules.Of(s_healthy.Without("zbx-siteA", "zbx-siteB")).Title);

    [Theory]
    [InlineData(1, true)]
    [InlineData(20, false)]
    public void A_heartbeat_without_values_is_not_collecting(int minutes, bool isHealthy)
    {
        var state = s_healthy.Where(
            all => all with { Collection = new(new ZabbixCollection(TimeSpan.FromMinutes(minutes))) });

        Assert.Equal(isHealthy, ScenarioRules.Of(state).IsHealthy);
    }

    [Fact]
    public void The_advice_for_missing_values_names_a_dead_connection_and_warns_of_a_restart()
    {
        var state = s_healthy.Where(
            all => all with { Collection = new(new ZabbixCollection(TimeSpan.FromMinutes(20))) });

        Assert.Matches("dead database connection.* restart of Zabbix would hang", ScenarioRules.Of(state).Decision);
    }

    [Fact]
    public void A_primary_without_a_free_connection_is_not_healthy()
    {
        var state = ((DeploymentState)s_healthy)
            .WithServer(A, one => one with { Facts = new(one.Facts.Value! with { IsFull = true }) });

        Assert.Equal("PostgreSQL on pg-siteA accepts no new connections", ScenarioRules.Of(state).Title);
    }

    [Fact]
    public void One_missed_value_is_an_outage_if_the_server_cannot_write_its_history()
    {
        const string Line = "[Z3005] query failed: [0] ERROR:  no partition of relation \"history\" found for row";
        var twoMinutes = new ZabbixCollection(TimeSpan.FromMinutes(2));
        var state = s_healthy.Where(all => all with { Collection = new(twoMinutes) });

        var scenario = ScenarioRules.Of(state.WithService(
            "zbx-siteA", service => service with { Error = new(ServiceError.Of(Line, isPermanent: false)) }));

        Assert.True(ScenarioRules.Of(state).IsHealthy);
        Assert.EndsWith(Line, scenario.Cause, StringComparison.Ordinal);
    }

    [Fact]
    public void A_pooler_that_does_not_answer_is_named_on_the_standby_too()
    {
        var pooler = new ServiceReading(NodeRole.Postgres, "pgbouncer.service", "inactive", default) { Silence = "no" };

        var scenario = ScenarioRules.Of(s_healthy.WhereNode(B, node => node with { Pooler = new(pooler) }));

        Assert.Equal("PgBouncer on pg-siteB does not answer", scenario.Title);
        Assert.Equal("ssh pg-siteB.example sudo systemctl start pgbouncer", scenario.Next);
    }

    [Fact]
    public void A_standby_whose_replay_is_paused_does_not_follow() => Assert.Equal(
        "The standby pg-siteB is not replicating",
        ScenarioRules.Of(s_healthy.WhereFacts(B, facts => facts with { IsReplayPaused = true })).Title);

    [Fact]
    public void An_answer_that_is_late_is_called_late_and_not_healthy()
    {
        var scenario = ScenarioRules.Of(
            s_healthy.WhereNode(A, node => node with { Disks = new(null, SampleAnswers.Silence) }));

        Assert.StartsWith("An answer is late", scenario.Title, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("000000020000000000000009", true)]
    [InlineData("000000020000000000000008", false)]
    public void The_repository_must_have_the_WAL_that_the_archiver_reports(string arrived, bool isHealthy)
    {
        var state = s_healthy.WhereFacts(A, facts => facts with
        {
            SegmentSize = 16 * MiB,
            Archiver = facts.Archiver with
            {
                LastArchivedWal = "000000020000000000000009",
                LastArchivedTime = Now.AddSeconds(-1),
            },
        });
        var content = state.Backups.Value! with
        {
            Databases = [new(1, 1, Database, "000000020000000000000009"), new(2, 1, Database, arrived)],
        };

        Assert.Equal(isHealthy, ScenarioRules.Of(new(state.Readings with { Backups = new(content) })).IsHealthy);
    }

    [Fact]
    public void A_damaged_page_on_the_primary_names_the_table_and_leads_to_the_standby()
    {
        var state = s_healthy.WhereFacts(A, Damaged).WithServer(A, one => one with { DamagedRelations = ["table t"] });

        var scenario = ScenarioRules.Of(state);

        Assert.Contains("damaged pages in table t", scenario.Cause, StringComparison.Ordinal);
        Assert.Equal("Invoke-PatroniSwitchover pg-siteB", scenario.Next);
        Assert.Equal(
            "Restore-PgPointInTime -Latest -Node pg-siteA",
            ScenarioRules.Of(state.WithServer(B, one => one with { Facts = new(Damaged(one.Facts.Value!)) })).Next);
        Assert.Equal("Reset-PatroniMember pg-siteB -Wait", ScenarioRules.Of(s_healthy.WhereFacts(B, Damaged)).Next);
    }

    [Theory]
    [InlineData(2, "Invoke-PatroniSwitchover pg-siteB")]
    [InlineData(1, "Invoke-PgBackRestBackup -Type Full")]
    public void A_backup_with_page_errors_accuses_only_the_primary_that_it_was_taken_from(int timeline, string next) =>
        Assert.Equal(next, ScenarioRules.Of(WithSet(s_healthy, timeline, hasPageErrors: true)).Next);

    [Fact]
    public void With_backup_standby_page_errors_accuse_the_standby()
    {
        var readings = WithSet(s_healthy, 2, hasPageErrors: true).Readings;
        var content = readings.Backups.Value!;
        var set = content.Backups[0] with { Options = new Dictionary<string, string> { ["backup-standby"] = "true" } };

        var scenario = ScenarioRules.Of(new(readings with { Backups = new(content with { Backups = [set] }) }));

        Assert.Equal("PostgreSQL on the standby pg-siteB has damaged pages", scenario.Title);
    }

    [Fact]
    public void A_later_full_backup_without_page_errors_clears_the_primary() => Assert.True(
        ScenarioRules.Of(WithSet(s_healthy.WhereFacts(A, Damaged), 2, hasPageErrors: false)).IsHealthy);

    private static ServerFacts Damaged(ServerFacts facts) =>
        facts with { ChecksumFailures = 1, LastChecksumFailure = Now.AddDays(-1) };

    private static DeploymentState WithSet(DeploymentState state, int timeline, bool hasPageErrors)
    {
        var set = state.Backups.Value!.Backups[0] with
        {
            Type = PgBackRestBackupType.Full,
            Timeline = timeline,
            HasPageErrors = hasPageErrors,
        };
        return new(state.Readings with { Backups = new(new StanzaContent([set], []) { Repositories = [1] }) });
    }
}
