using ZabbixDR.Engine.Observation;
using ZabbixDR.Engine.Observation.Diagnosis;
using ZabbixDR.Engine.Status;
using ZabbixDR.Engine.Tests.Observation;
using static ZabbixDR.Engine.Tests.Observation.SampleDeployment;

namespace ZabbixDR.Engine.Tests.Status;

public sealed class StartingServerTests
{
    private const string Segment = "000000020000000000000013";
    private const string Behind = "FATAL:  55000: highest timeline 2 of the primary is behind recovery timeline 3";

    [Theory]
    [InlineData("starting", true)]
    [InlineData("starting", false)]
    [InlineData("creating replica", true)]
    [InlineData("stopped", true)]
    public void A_wait_needs_progress(string state, bool hasPrimary)
    {
        var sample = new SampleDeployment { StandbyState = state, Off = hasPrimary ? [] : [A] };

        Assert.Equal("Get-DrStatus -Watch", Judge(sample, B, new() { IsMoving = true }).Next);
        Assert.Matches("journalctl", Judge(sample, B, new()).Next);
        Assert.Matches("^the outcome is not known", ScenarioRules.Of(sample).Alone);
    }

    [Fact]
    public void Copying_data_is_no_reason_to_wait_while_the_program_of_PostgreSQL_is_missing()
    {
        var state = new SampleDeployment { StandbyState = "creating replica" }.Logging(
            B,
            "patroni.exceptions.PatroniException: Failed to get postgres version: [Errno 2] No such file or "
                + "directory: '/usr/pgsql-17/bin/postgres'");

        Assert.DoesNotContain("joins", Judge(state, B, new() { IsMoving = true }).Alone);
    }

    [Fact]
    public void A_new_replica_may_be_waiting_for_a_checkpoint() => Assert.Matches(
        "^the outcome is not known: .*checkpoint",
        Judge(new SampleDeployment { StandbyState = "creating replica" }, B, new()).Alone);

    [Fact]
    public void A_service_that_is_stopping_is_not_blamed_on_its_last_error()
    {
        var state = new SampleDeployment { Stopped = [B] }.Logging(B, "ERROR: an old one");
        state = new(state.Readings with
        {
            Nodes = [.. state.Nodes.Select(node => node.Name != B ? node : node with
            {
                Services = [.. node.Services.Select(one => one with { ActiveState = "deactivating" })],
            })],
        });

        var scenario = ScenarioRules.Of(state);

        Assert.Equal(($"patroni.service on {B} is stopping", "Get-DrStatus -Watch"), (scenario.Cause, scenario.Next));
    }

    [Fact]
    public void A_standby_whose_rewind_has_failed_is_given_no_time()
    {
        var state = new SampleDeployment { StandbyState = "running", Uptime = TimeSpan.FromSeconds(20) }
            .Logging(B, Behind);

        Assert.Matches("does not recover, unless Patroni rewinds", Judge(state, B, new()).Alone);
        Assert.Equal("Reset-PatroniMember pg-siteB -Wait", Judge(state, B, new() { HasRewindFailed = true }).Next);
    }

    [Theory]
    [InlineData("INFO: starting as a secondary", true)]
    [InlineData("INFO: running pg_rewind from pg-siteA", false)]
    [InlineData("INFO: replica has been created using pgbackrest", false)]
    public void A_failed_rewind_counts_until_the_next_repair(string later, bool counts) => Assert.Equal(
        counts, ServerProgress.EndsWithFailedRewind(["ERROR: Failed to rewind from healthy primary: pg-siteA", later]));

    [Fact]
    public void A_primary_without_its_WAL_gives_way_to_the_standby()
    {
        var sample = new SampleDeployment { Stopped = [A], IsStandbySynchronous = false };
        var starting = ((DeploymentState)new SampleDeployment { Leader = B, Off = [B], StandbyState = "starting" })
            .Server(A);
        var state = sample.Where(all => all with { Archives = new([]) });
        var view = starting.Patroni with { Cluster = state.Server(B).Patroni.Cluster };
        state = state.WithServer(A, _ => starting with { Patroni = view });

        var scenario = Judge(state, A, new() { MissingSegment = Segment });

        Assert.Matches($"{Segment}, which neither its pg_wal nor the archive has", scenario.Cause);
        Assert.Equal("Invoke-DrFailover -To B -Force", scenario.Next);
        Assert.Matches("^the last commits", scenario.Loses);
        Assert.Matches("Do not run pg_resetwal", scenario.Note);
    }

    [Fact]
    public void The_last_server_without_its_WAL_is_restored() => Assert.Equal(
        "Restore-PgPointInTime -Latest -Node pg-siteB -Fenced pg-siteA",
        Judge(new SampleDeployment { Off = [A], StandbyState = "starting" }, B, new() { MissingSegment = Segment })
            .Next);

    [Fact]
    public void A_segment_is_missing_only_if_neither_pg_wal_nor_the_archive_has_it()
    {
        // The output of pg_controldata 17.
        var control = File.ReadAllLines(Path.Combine(AppContext.BaseDirectory, "Status/Recorded/stopped-primary.txt"));

        Assert.Equal(Segment, ServerProgress.FindMissing(control, ["00000002.history"], [new(2, 0x12), new(1, 0x13)]));
        Assert.Null(ServerProgress.FindMissing(control, [Segment], []));
        Assert.Null(ServerProgress.FindMissing(control, [], [new(2, 0x13)]));
    }

    private static DrScenario Judge(DeploymentState state, string node, ServerProgress progress) =>
        ScenarioRules.Of(state.WithService(node, service => service with { Progress = progress }));
}
