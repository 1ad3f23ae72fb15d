using ZabbixDR.Engine.Observation;
using ZabbixDR.Engine.Patroni;
using ZabbixDR.Engine.PgBackRest.Wal;
using ZabbixDR.Engine.Postgres;
using ZabbixDR.Engine.Runs.Leftovers;
using ZabbixDR.Engine.Status;
using ZabbixDR.Engine.Tests.Observation;

using static ZabbixDR.Engine.Tests.Observation.SampleWal;

namespace ZabbixDR.Engine.Tests.Status;

/// <summary>Patroni is stopped on each server, and etcd has lost its keys, as after patronictl remove.</summary>
public sealed class StoppedServersTests
{
    private const string A = SampleDeployment.A;
    private const string B = SampleDeployment.B;
    private const string Fetches = """{"postgresql": {"recovery_conf": {"restore_command": "cp /wal/%f %p"}}}""";

    [Theory]
    [InlineData(Standby, 90, "shut down", 100, B)]
    [InlineData("in production", 50, Standby, 100, B)]
    [InlineData(Standby, 200, Standby, 100, A)]
    public void The_server_whose_WAL_ends_last_is_started_first_whatever_its_role_was(
        string stateA, long commitA, string stateB, long commitB, string first) => AssertLosesNothing(
        first, Judge(Server(A, commitA, commitA + 40, stateA), Server(B, commitB, commitB + 40, stateB)));

    [Fact]
    public void A_restored_backup_does_not_count_as_the_last_primary()
    {
        var control = new ControlFile("in production", 2, new(0xDEAD), 0, default, 16 << 20) { Redo = new(0xF000028) };
        var backup = ReadWalEnd.Add(new(B, null, new(control)), ["label"]);

        var scenario = Judge(Server(A, 0xF100000, 0x100000A0), backup);

        AssertLosesNothing(A, scenario);
        Assert.Contains($"{B}: its WAL ends at 0/F000028 on timeline 2, a restored backup", scenario.Evidence);
    }

    [Fact]
    public void A_shutdown_checkpoint_after_the_fork_is_no_loss() =>
        AssertLosesNothing(B, Judge(Server(A, 60, 900, "shut down"), Server(B, 60, 200, "shut down", fork: 100)));

    [Fact]
    public void Commits_after_the_fork_are_a_decision()
    {
        var scenario = Judge(Server(A, 160, 900, "shut down"), Server(B, 120, 200, "shut down", fork: 100));

        Assert.StartsWith($"not known: {A} has WAL after 0/64 up to 0/384 on timeline 2 that {B}", scenario.Loses);
        Assert.StartsWith("Choose the server", scenario.Decision, StringComparison.Ordinal);
    }

    [Fact]
    public void A_server_that_cannot_be_measured_is_a_decision()
    {
        var unmeasured = ReadWalEnd.Add(Server(A, 0, 0) with { Wal = null }, ["no-program"]);

        var scenario = Judge(unmeasured, Server(B, 60, 100));

        Assert.EndsWith($"the WAL of {A} is not known (pg_waldump is not installed)", scenario.Loses);
        Assert.StartsWith("Choose the server", scenario.Decision, StringComparison.Ordinal);
    }

    [Fact]
    public void A_server_that_is_off_may_have_newer_data()
    {
        var scenario = Judge(Server(B, 60, 100));

        Assert.Equal($"not known: {A} may have newer data", scenario.Loses);
        Assert.StartsWith($"Power on {A} again", scenario.Decision, StringComparison.Ordinal);
    }

    [Fact]
    public void A_data_directory_that_looks_empty_may_have_had_newer_data() => Assert.StartsWith(
        $"not known: {A} shows no data",
        Judge(new(A, null, default), Server(B, 60, 100)).Loses,
        StringComparison.Ordinal);

    [Fact]
    public void A_later_leader_position_in_etcd_is_a_decision_that_names_both_positions()
    {
        var scenario =
            JudgeWith(new() { LeaderPosition = 0x500 }, default, Server(A, 60, 0x100), Server(B, 60, 0x100));

        var difference = $"the last leader position in etcd is 0/500, but {A} ends at 0/100 on timeline 2";
        Assert.Equal($"not known: {difference}", scenario.Loses);
        Assert.Contains(difference, scenario.Decision, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(Standby, Fetches, $"ssh {B}.example sudo systemctl start patroni")]
    [InlineData(Standby, "{}", $"Restore-PgPointInTime -Latest -Node {B} -Fenced {A}")]
    [InlineData("in production", Fetches, $"Restore-PgPointInTime -Latest -Node {B} -Fenced {A}")]
    public void An_old_image_gets_the_later_WAL_of_the_archive(string state, string configuration, string next)
    {
        var keys = DcsKeys.Parse(new Dictionary<string, string> { ["config"] = configuration });

        var scenario = JudgeWith(keys, new(WalEnd.At(2, new(0x5000028))), Server(B, 60, 0x100, state));

        Assert.Equal(next, scenario.Next);
        Assert.Contains("the WAL archive has WAL up to 0/5000028", scenario.Decision, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("", 4096, $"Restore-PgPointInTime -Latest -Node {B} -Fenced {A}")]
    [InlineData("cp /wal/%f %p", 4096, "Invoke-DrFailover -To B -Force")]
    [InlineData("", 0, "Invoke-DrFailover -To B -Force")]
    public void A_lagging_standby_is_not_promoted_past_commits_that_only_the_archive_has(
        string restoreCommand, long archivedLater, string next)
    {
        const long End = SampleDeployment.Position - (16 << 20);
        var sample = new SampleDeployment { Off = [A], Lag = 16 << 20, Config = "\"synchronous_mode\": false" };
        var standby = Server(B, 60, End) with { Patroni = new("active", 42, false) };
        var leftovers = new RunLeftovers { Servers = [standby], Archive = new(WalEnd.At(2, new(End + archivedLater))) };
        var readings = sample.WhereFacts(B, facts => facts with { RestoreCommand = restoreCommand }).Readings;

        var scenario = ScenarioRules.Of(new(readings with { Leftovers = leftovers }));

        Assert.Equal(next, scenario.Next);
        Assert.Contains("Invoke-DrFailover -To B -Force", scenario.Next + scenario.Note, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(true, "ssh pg-siteA.example sudo systemctl stop patroni")]
    [InlineData(false, "Repair-EtcdQuorum -Fenced B")]
    public void Without_a_quorum_no_promotion_leaves_archived_commits_behind(bool runsPatroni, string next)
    {
        const long End = SampleDeployment.Position - (16 << 20);
        var sample = new SampleDeployment
        {
            Leader = B,
            Stopped = runsPatroni ? [] : [A],
            Lag = 16 << 20,
            Config = "\"synchronous_mode\": false",
        }.WithoutSite("B");
        var standby = Server(A, 60, End) with { Patroni = new(runsPatroni ? "active" : "inactive", 42, false) };
        var leftovers = new RunLeftovers { Servers = [standby], Archive = new(WalEnd.At(2, new(End + 4096))) };
        var state = runsPatroni ? sample.WhereFacts(A, facts => facts with { RestoreCommand = "" }) : sample;

        Assert.Equal(next, ScenarioRules.Of(new(state.Readings with { Leftovers = leftovers })).Next);
    }

    [Theory]
    [InlineData(5, "Get-DrStatus -Watch")]
    [InlineData(600, "Get-DrScenario -Timeout 60s")]
    public void No_older_server_is_started_while_the_Patroni_of_the_newest_one_does_not_answer(int age, string next)
    {
        var sample = new SampleDeployment { Stopped = [A, B], Config = "\"synchronous_mode\": false" };
        var started = sample.WhereNode(B, node => node with
        {
            Services = [.. node.Services.Select(one => one with { ActiveState = "active", Age = new(0, 0, age) })],
        });
        var newest = Server(B, 900, SampleDeployment.Position) with { Patroni = new("active", 42, false) };
        var leftovers = new RunLeftovers { Servers = [Server(A, 60, 100, "in production"), newest] };

        Assert.Equal(next, ScenarioRules.Of(new(started.Readings with { Leftovers = leftovers })).Next);
    }

    [Fact]
    public void An_archive_that_cannot_be_read_is_no_proof_and_no_decision()
    {
        var scenario = JudgeWith(new(), new(null, SampleAnswers.Silence), Server(A, 90, 200), Server(B, 60, 100));

        Assert.Equal(("not known: the WAL archive cannot be read", null), (scenario.Loses, scenario.Decision));
    }

    [Fact]
    public void A_stopped_synchronous_standby_does_not_vouch_for_a_server_without_data()
    {
        var keys = new DcsKeys { Sync = new(A, [B], 0) };

        Assert.StartsWith("not known", JudgeWith(keys, default, new(A, null, default), Server(B, 60, 100)).Loses);
    }

    [Theory]
    [InlineData(0, true)]
    [InlineData(4096, false)]
    public void A_running_synchronous_standby_loses_nothing_only_if_it_reaches_the_last_leader_position(
        long lack, bool hasAll)
    {
        var standby = Server(B, 60, SampleDeployment.Position - lack) with { Patroni = new("active", 42, false) };
        var state = new SampleDeployment { Off = [A] }.Where(all => all with
        {
            Leftovers = new RunLeftovers { Servers = [standby] },
        });

        var scenario = ScenarioRules.Of(state);

        Assert.Equal(hasAll, scenario.Loses.StartsWith("nothing", StringComparison.Ordinal));
        Assert.Equal(!hasAll, scenario.Decision?.Contains("position in etcd", StringComparison.Ordinal) is true);
    }

    [Theory]
    [InlineData(false, true)]
    [InlineData(true, false)]
    public void A_synchronous_standby_needs_no_force_if_only_the_position_in_etcd_is_later(bool isArchived, bool isSafe)
    {
        var archive = isArchived ? WalEnd.At(2, new(SampleDeployment.Position)) : null;
        var leftovers = new RunLeftovers { Servers = [Server(B, 60, 0x100)], Archive = new(archive) };

        var loss = LossOfB(new SampleDeployment { Off = [A] }, leftovers);

        Assert.Equal((null, isSafe), (loss.IsPossible, loss.IsVouchedFor));
    }

    [Theory]
    [InlineData("true")]
    [InlineData("false")]
    public void The_later_commits_of_a_stopped_server_are_named_in_each_replication_mode(string mode)
    {
        const long End = SampleDeployment.Position;
        var sample = new SampleDeployment { Stopped = [A], Config = $"\"synchronous_mode\": {mode}" };

        var loss = LossOfB(sample, new() { Servers = [Server(A, End + 50, End + 90), Server(B, 60, End)] });

        Assert.StartsWith($"{A} has WAL up to", loss.Difference, StringComparison.Ordinal);
    }

    [Fact]
    public void A_promotion_that_skipped_a_timeline_number_is_no_difference()
    {
        var server = Server(B, 60, 900, "shut down", fork: 100);
        server = server with { Wal = server.Wal! with { Path = TimelinePath.Parse("2\t0/64", 5)! } };
        var keys = new DcsKeys { Timeline = 3, LeaderPosition = 800, LastPromoted = B };

        Assert.Empty(new WalSources([server], default, keys).Against(server));
    }

    [Fact]
    public void The_last_primary_remains_the_choice_if_its_WAL_cannot_be_measured()
    {
        var unmeasured = ReadWalEnd.Add(Server(A, 0, 0, "in production") with { Wal = null }, ["no-program"]);
        var sources = new WalSources([unmeasured, Server(B, 60, 100)], default, new() { LeaderPosition = 800 });

        var newest = NewestData.Among(sources with { LastLeader = A })!;

        Assert.Equal((A, null), (newest.Server.Name, newest.Doubt));
        Assert.StartsWith("not known", newest.Loses, StringComparison.Ordinal);
    }

    [Fact]
    public void The_role_of_the_last_primary_does_not_vouch_for_WAL_that_was_not_measured()
    {
        var unmeasured = ReadWalEnd.Add(Server(B, 0, 0, "in production") with { Wal = null }, ["no-program"]);
        var sample = new SampleDeployment { Leader = B, Stopped = [B] };

        var loss = LossOfB(sample, new() { Servers = [Server(A, 60, 100), unmeasured] });

        Assert.StartsWith("not known", loss.Text, StringComparison.Ordinal);
    }

    [Fact]
    public void No_server_is_started_by_its_role_if_the_measurement_was_late()
    {
        var late = DrException.Of(DrErrorKind.Timeout, null, "Reading", "there was no answer", "Wait.", id: "Late");
        var sample = new SampleDeployment { Stopped = [A, B] };

        var scenario = ScenarioRules.Of(sample.Where(all => all with { Leftovers = new() { Failures = [late] } }));

        Assert.Equal(("not known", "Get-DrScenario -Timeout 60s"), (scenario.Loses, scenario.Next));
    }

    private static CommitLoss LossOfB(SampleDeployment sample, RunLeftovers leftovers)
    {
        var state = sample.Where(all => all with { Leftovers = leftovers });
        return CommitLoss.Of(state, state.Server(B), [state.Server(B)]);
    }

    private static void AssertLosesNothing(string first, DrScenario scenario)
    {
        Assert.Equal($"ssh {first}.example sudo systemctl start patroni", scenario.Next);
        Assert.Equal(($"nothing: {first} has the newest data", null), (scenario.Loses, scenario.Decision));
    }

    private static DrScenario Judge(params ServerData[] servers) =>
        JudgeWith(new DcsKeys(), default, servers);

    private static DrScenario JudgeWith(DcsKeys keys, Fact<WalEnd> archive, params ServerData[] servers)
    {
        string[] stopped = [.. servers.Select(server => server.Name)];
        var sample = new SampleDeployment { Stopped = stopped, Off = [.. new[] { A, B }.Except(stopped)] };
        return ScenarioRules.Of(sample.Where(all => all with
        {
            Etcd = [.. all.Etcd.Select(member => member with { Keys = new(keys) })],
            Leftovers = new RunLeftovers { Servers = servers, Archive = archive },
        }));
    }
}
