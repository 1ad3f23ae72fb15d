using ZabbixDR.Engine.Observation;
using ZabbixDR.Engine.Recovery.EtcdRestore.Steps;
using ZabbixDR.Engine.Recovery.Steps.Patroni;
using ZabbixDR.Engine.Runs.Leftovers;
using ZabbixDR.Engine.Runs.Plans;
using ZabbixDR.Engine.Runs.Waits;
using ZabbixDR.Engine.Status;
using ZabbixDR.Engine.Tests.Observation;
using static ZabbixDR.Engine.Tests.Observation.SampleDeployment;
using static ZabbixDR.Engine.Tests.Observation.SampleWal;
using static ZabbixDR.Engine.Tests.Recovery.EtcdRestore.EtcdRestorePlanTests;
using static ZabbixDR.Engine.Tests.Recovery.SamplePlanning;

namespace ZabbixDR.Engine.Tests.Recovery.EtcdRestore;

/// <summary>All hosts have restarted, and no member of etcd starts. So Patroni has started no PostgreSQL.</summary>
public sealed class RestoreLeaderTests
{
    private const string Primary = "in production";
    private static readonly string[] s_members = ["etcd-1", "etcd-2", "etcd-3"];

    [Theory]
    [InlineData(100, A)]
    [InlineData(50, B)]
    public void The_server_whose_WAL_ends_last_leads(long commitOfA, string leader)
    {
        var state = AfterPowerCut(Server(A, commitOfA, commitOfA + 40, Primary), Server(B, 100, 140));

        var scenario = ScenarioRules.Of(state);

        Assert.Equal(("Restore-EtcdSnapshot -Fresh", null), (scenario.Next, scenario.Decision));
        Assert.Contains($"{leader} has the newest data", scenario.Loses, StringComparison.Ordinal);
        Assert.All([Restore(state), Fresh(state, force: true)], draft =>
        {
            Assert.Equal((leader, scenario.Loses), (LeaderOf(draft), draft.Loses));
            Assert.EndsWith($"make {leader} the primary", draft.Title, StringComparison.Ordinal);
            Assert.Contains("FreezePatroni VerifyPrimaryUnchanged VerifyNewestData StopUnit", draft.Outline());
        });
    }

    [Theory]
    [InlineData("diverged", "have both been the primary")]
    [InlineData("unmeasured", "pg_waldump is not installed")]
    [InlineData("empty", "shows no data of this database")]
    [InlineData("restored", "is a restored backup")]
    [InlineData("barred", "forbid its promotion")]
    public void A_difference_is_the_operators_decision_even_with_force(string kind, string difference)
    {
        var state = AfterPowerCut(Server(A, 100, 140, Primary), kind switch
        {
            "diverged" => Server(B, 60, 100, Primary),
            "unmeasured" => ReadWalEnd.Add(Server(B, 0, 0) with { Wal = null }, ["no-program"]),
            "empty" => new(B, null, default),
            "restored" => Server(B, 200, 240) with { HasBackupLabel = true },
            _ => Server(B, 200, 240) with { IsBarred = true },
        });

        var scenario = ScenarioRules.Of(state);
        var refusal = Assert.Throws<DrException>(() => Fresh(state, force: true));

        Assert.Equal(("NewestDataUnclear", "NewestDataUnclear"), (refusal.Id, Refusal(() => Restore(state, true))));
        Assert.All([refusal.Finding, scenario.Decision], text => Assert.Contains(difference, text));
        Assert.StartsWith("Restore-EtcdSnapshot -Fresh -Leader pg-site", scenario.Next, StringComparison.Ordinal);

        var advised = scenario.Next!.Split(' ')[^1];
        var draft = Restore(state, leader: advised);
        Assert.Equal((advised, scenario.Loses), (LeaderOf(draft), draft.Loses));
    }

    [Fact]
    public void A_running_standby_beside_an_empty_server_leads_only_if_it_is_named()
    {
        var standby = Server(A, 100, 140) with { Status = Healthy.Readings.Servers[1].Facts.Value!.Status };

        var state = AfterPowerCut(standby, new(B, null, default));

        var draft = Restore(state, leader: A);

        Assert.Equal("NewestDataUnclear", Refusal(() => Restore(state)));
        Assert.EndsWith($"-Leader {A}", ScenarioRules.Of(state).Next, StringComparison.Ordinal);
        Assert.Equal(A, LeaderOf(draft));
        Assert.StartsWith($"not known: {B} shows no data", draft.Loses, StringComparison.Ordinal);
    }

    [Fact]
    public void The_plan_for_a_chosen_server_names_what_it_lacks()
    {
        var draft = Restore(AfterPowerCut(Server(A, 200, 240, Primary), Server(B, 100, 140)), leader: B);

        Assert.Equal(B, LeaderOf(draft));
        Assert.StartsWith($"not known: {A} has WAL up to 0/F0", draft.Loses, StringComparison.Ordinal);
    }

    [Fact]
    public void A_server_without_data_or_beside_a_primary_cannot_be_chosen()
    {
        var state = AfterPowerCut(Server(A, 100, 140, Primary), new(B, null, default));

        Assert.Equal("ServerCannotLead", Refusal(() => Restore(state, leader: B)));
        Assert.Equal("ServerCannotLead", Refusal(() => Restore(Healthy, leader: B)));
    }

    [Fact]
    public void The_snapshot_is_compared_with_the_database_of_stopped_servers() => Assert.Equal(
        "SnapshotOfAnotherCluster",
        Refusal(() => Restore(AfterPowerCut(Server(A, 100, 140, Primary), Server(B, 100, 140)), database: "8")));

    [Theory]
    [InlineData(100, true)]
    [InlineData(200, false)]
    public void The_run_stops_if_another_server_has_got_further_since_the_plan(long commitOfB, bool continues)
    {
        var found = new RunLeftovers { Servers = [Server(A, 100, 140, Primary), Server(B, commitOfB, commitOfB + 40)] };

        Assert.Equal(continues, VerifyNewestData.Plan(A).Evaluate(found).IsDone);
    }

    [Fact]
    public void A_server_whose_host_is_off_may_have_newer_data()
    {
        var state = AfterPowerCut(Server(A, 100, 140, Primary));

        Assert.Contains($"{B} may have newer data", ScenarioRules.Of(state).Loses, StringComparison.Ordinal);
        Assert.Same(SampleAnswers.Silence, Record.Exception(() => Restore(state)));
    }

    private static string? LeaderOf(PlanDraft draft) =>
        draft.Steps.OfType<ReplacePatroni>().Single(step => step.Leads).Node;

    private static DeploymentState AfterPowerCut(params ServerData[] servers)
    {
        string[] on = [.. servers.Select(server => server.Name)];
        var sample = new SampleDeployment { Stopped = [.. on, .. s_members], Off = [.. new[] { A, B }.Except(on)] };
        var panic = new ServiceError("panic: assertion failed: Page expected to be: 3", IsPermanent: false);
        return s_members.Aggregate(
            sample.Where(all => all with { Leftovers = new RunLeftovers { Servers = [.. servers.Select(Known)] } }),
            (all, node) => all.WithService(node, unit => unit with { IsConfigured = true, Error = new(panic) }));

        static ServerData Known(ServerData server) => server.Control.Value is { } control
            ? server with { Control = new(control with { SystemIdentifier = Database }) }
            : server;
    }
}
