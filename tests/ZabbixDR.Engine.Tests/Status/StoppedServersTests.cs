using ZabbixDR.Engine.Patroni;
using ZabbixDR.Engine.Postgres;
using ZabbixDR.Engine.Runs.Leftovers;
using ZabbixDR.Engine.Status;
using ZabbixDR.Engine.Tests.Observation;

namespace ZabbixDR.Engine.Tests.Status;

/// <summary>Patroni is stopped on each server, and etcd has lost its keys, as after patronictl remove.</summary>
public sealed class StoppedServersTests
{
    private const string A = SampleDeployment.A;
    private const string B = SampleDeployment.B;
    private const string Standby = "shut down in recovery";

    [Theory]
    [InlineData(Standby, 2, 90, "shut down", 2, 100, B)]
    [InlineData("in production", 2, 50, Standby, 2, 100, A)]
    [InlineData(Standby, 2, 200, "shut down", 3, 100, B)]
    public void The_server_with_the_newest_data_is_started_first(
        string stateA, int timelineA, long endA, string stateB, int timelineB, long endB, string first)
    {
        var scenario = Judge(Data(A, stateA, timelineA, endA), Data(B, stateB, timelineB, endB));

        Assert.Equal($"ssh {first}.example sudo systemctl start patroni", scenario.Next);
        Assert.Equal(($"nothing: {first} has the newest data", null), (scenario.Loses, scenario.Decision));
    }

    [Theory]
    [InlineData("shut down", "shut down", 3, "have both been the primary")]
    [InlineData(Standby, Standby, 2, "the end of its WAL is not known")]
    public void Without_proof_the_choice_is_a_decision(string stateA, string stateB, int timelineB, string doubt)
    {
        var scenario = Judge(Data(A, stateA, 2, 90), Data(B, stateB, timelineB, 100));

        Assert.Matches($"^not known: .*{doubt}", scenario.Loses);
        Assert.StartsWith("Choose the server", scenario.Decision, StringComparison.Ordinal);
    }

    [Fact]
    public void A_server_that_is_off_may_have_newer_data()
    {
        var scenario = Judge(Data(B, Standby, 2, 100));

        Assert.Equal($"not known: {A} may have newer data", scenario.Loses);
        Assert.StartsWith($"Switch {A} on again", scenario.Decision, StringComparison.Ordinal);
    }

    [Fact]
    public void A_data_directory_that_looks_empty_may_have_had_newer_data() => Assert.StartsWith(
        $"not known: {A} shows no data",
        Judge(new(A, null, default), Data(B, Standby, 2, 100)).Loses,
        StringComparison.Ordinal);

    private static ServerData Data(string name, string state, int timeline, long end) =>
        new(name, null, new(new ControlFile(state, timeline, new PgLsn(end), 0, default, 16 << 20)));

    private static DrScenario Judge(params ServerData[] servers)
    {
        string[] stopped = [.. servers.Select(server => server.Name)];
        var sample = new SampleDeployment { Stopped = stopped, Off = [.. new[] { A, B }.Except(stopped)] };
        return JudgeScenario.Of(sample.Where(all => all with
        {
            Etcd = [.. all.Etcd.Select(member => member with { Keys = new(new DcsKeys()) })],
            Leftovers = new RunLeftovers { Servers = servers },
        }));
    }
}
