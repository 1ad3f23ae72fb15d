using ZabbixDR.Engine.Nodes;
using ZabbixDR.Engine.Recovery.Configuration;
using ZabbixDR.Engine.Recovery.Steps.Configuration;
using ZabbixDR.Engine.Runs.Journals;
using ZabbixDR.Engine.Tests.Recovery.Simulation;
using ZabbixDR.Engine.Tests.Runs;

namespace ZabbixDR.Engine.Tests.Recovery.Configuration;

public sealed class ConfigurationUndoPlanTests
{
    private const string Run = "20260314T024512Z-abcd";

    [Fact]
    public void Where_no_file_was_put_in_place_the_plan_says_so_and_lists_no_replacement()
    {
        var deployment = new SimulatedDeployment(0).Session;
        var history = Restore(deployment.Nodes.Get("pg-a"), deployment.Nodes.Get("pg-b"));
        Begin(history, "prepare-pg-a", "prepare-pg-b");

        var nothing = ConfigurationUndoPlan.Make(deployment, history, "undo");
        Begin(history, "restore-pg-a");
        var one = ConfigurationUndoPlan.Make(deployment, history, "undo");

        Assert.EndsWith("nothing to undo", nothing.Observed[0].Value, StringComparison.Ordinal);
        Assert.Equal([$"(remove) /etc/patroni/.zabbixdr-{Run}/new"], nothing.Steps[0].Commands);
        Assert.All(nothing.Steps, step => Assert.False(step.Destructive));
        Assert.Equal([("pg-b", false), ("pg-a", true)], one.Steps.Select(step => (step.Node, step.Destructive)));
        Assert.DoesNotContain("nothing", one.Observed[0].Value, StringComparison.Ordinal);
    }

    private static RunHistory Restore(params INode[] nodes)
    {
        var folder = new FolderToRestore("/etc/patroni", "/etc/patroni", ["/etc/patroni/config.yml"]);
        var steps = ConfigurationRestorePlan.Steps(
            Simulation.SimulatedTopology.Of,
            Run,
            [.. nodes.Select(node => new NodeToRestore(node, new ArchiveToRestore("/a", ""), [folder], 1, []))],
            applies: false);
        return RunHistory.Begin(RunExecutorTests.Plan(Run, 0) with { Steps = steps });
    }

    private static void Begin(RunHistory history, params string[] steps)
    {
        foreach (var step in steps)
        {
            history.Add(new JournalLine
            {
                Run = Run,
                Number = history.LastNumber + 1,
                At = DateTimeOffset.UnixEpoch,
                Event = JournalEvent.Begun,
                Operator = "alice@here",
                Step = step,
                Status = DrStepStatus.Begun,
            });
        }
    }
}
