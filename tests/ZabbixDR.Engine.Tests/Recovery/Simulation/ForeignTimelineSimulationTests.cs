using ZabbixDR.Engine.Recovery.ForeignTimeline;

namespace ZabbixDR.Engine.Tests.Recovery.Simulation;

/// <summary>Remove-PgForeignTimeline removes timeline 2, while the cluster is on timeline 1.</summary>
[Trait("Category", "Slow")]
public sealed class ForeignTimelineSimulationTests : PlanSimulation
{
    private const string History = "00000002.history";
    private const string Fetched = $"{SimulatedPostgres.Directory}/pg_wal/{History}";

    private static readonly string s_own = SimulatedRepository.Segment(1, 3);

    [Fact]
    public Task A_removal_without_a_copy_is_caught() =>
        RequireViolationWithoutAsync(step => step is CopyTimeline, "removed from the archive without a copy");

    [Fact]
    public async Task A_resumed_run_removes_nothing_if_the_cluster_has_reached_the_timeline_meanwhile()
    {
        var (points, _) = await RunUninterruptedAsync();
        var refused = 0;
        await Parallel.ForEachAsync(PointsOfDeath.Of(points), async (point, _) =>
        {
            var world = Create(point);
            var (runs, plan) = (new SimulatedRuns(world), await PlanAsync(world));
            world.Life.LateAfter = int.MaxValue;
            await runs.LiveAsync(plan, point);
            world.Patroni.SwitchTo(world.Node("pg-b"));
            world.Settle();
            AddTimeline(world);
            List<string> archived = [.. world.Repository.Files];

            if (await runs.LiveAsync(plan, int.MaxValue, expected: ["StepFailed", "NothingBegun"]) is null)
            {
                Interlocked.Increment(ref refused);
            }

            Assert.Empty(world.Violations);
            Assert.Equal(archived, world.Repository.Files);
            Assert.All(world.With(NodeRole.Postgres), node => Assert.True(node.Files.Has(Fetched), $"point {point}"));
        });

        Assert.NotEqual(0, refused);
    }

    [Fact]
    public async Task A_server_on_that_timeline_keeps_the_history_for_its_rewind_and_archives_nothing_of_it()
    {
        const string Status = $"{SimulatedPostgres.Directory}/pg_wal/archive_status";
        const string Shared = $"{Status}/000000010000000000000002.ready";
        var world = Create(0);
        var promoted = world.Node("pg-b");
        promoted.Units[SimulatedPatroni.Unit].IsActive = false;
        SimulatedPostgres.In(promoted)!.Timeline = 2;
        promoted.Files.Write($"{Status}/{History}.ready", "");
        promoted.Files.Write($"{Status}/000000020000000000000005.ready", "");
        promoted.Files.Write(Shared, "");

        await new SimulatedRuns(world).LiveAsync(await PlanAsync(world), int.MaxValue);

        Assert.Equal([promoted], world.Nodes.Where(node => node.Files.Has(Fetched)));
        Assert.Equal([Shared], promoted.Files.In(Status));
    }

    private protected override SimulatedDeployment Create(int seed)
    {
        var world = new SimulatedDeployment(seed);
        world.Repository.Files.Add(s_own);
        AddTimeline(world);
        return world;
    }

    private protected override Task<DrPlan> PlanAsync(SimulatedDeployment world) => PlanRemovalAsync(world);

    internal static Task<DrPlan> PlanRemovalAsync(SimulatedDeployment world)
    {
        var session = world.Session;
        var servers = session.Nodes.With(NodeRole.Postgres)
            .Select(node => (node, SimulatedPostgres.Directory)).ToList();
        var steps = ForeignTimelinePlan.Steps(
            session, Run, servers[0], [new ArchivedTimeline(2, 1, SimulatedRepository.Archive)], servers);
        return Task.FromResult(
            SimulatedPlans.Plan(session, Run, new ForeignTimelineRequest([]), "Remove timeline 2", [.. steps]));
    }

    private protected override void Verify(SimulatedDeployment world)
    {
        Assert.Equal([s_own], world.Repository.Files);
        Assert.DoesNotContain(world.Nodes, node => node.Files.Has(Fetched));
    }

    internal static void AddTimeline(SimulatedDeployment world)
    {
        world.Repository.Files.UnionWith(
            [History, SimulatedRepository.Segment(2, 3), SimulatedRepository.Segment(2, 4)]);
        foreach (var node in world.With(NodeRole.Postgres))
        {
            node.Files.Write(Fetched, "");
        }
    }
}
