using ZabbixDR.Engine.Nodes;
using ZabbixDR.Engine.Recovery.Steps.Hooks;
using ZabbixDR.Engine.Runs.Locks;
using ZabbixDR.Engine.Tests.Recovery.Simulation;

namespace ZabbixDR.Engine.Tests.Recovery.Failover;

public sealed class RunHookTests
{
    [Fact]
    public void A_topology_without_a_hook_has_no_step_for_it() =>
        Assert.Null(RunHook.DnsUpdate(new HookSettings { Notify = "tell" }, "A", "20261223T165827Z-eaec"));

    // The plan of a resumed run may come from a node.
    [Fact]
    public async Task A_command_that_only_the_plan_names_never_runs()
    {
        var mark = Path.Combine(Path.GetTempPath(), Guid.NewGuid().ToString("N"));
        var world = new SimulatedDeployment(0);
        var nodes = await RunNodes.ReachAsync(
            world.Session, world.Session.Nodes.All, ChangePermit.AfterConsent("a test"), new HashSet<string>(), null,
            default);
        var hook = RunHook.Notify(new HookSettings { Notify = $"touch {mark}" }, "A", "20261223T165827Z-eaec")!;

        var refused = await Assert.ThrowsAsync<DrException>(
            () => hook.In(world.Session, nodes).DoAsync(null, CancellationToken.None));

        Assert.Equal("HookMissing", refused.Id);
        Assert.False(File.Exists(mark));
    }

    [Fact]
    public async Task A_rehearsal_finds_the_programs_of_the_hooks_and_runs_none()
    {
        var mark = Path.Combine(Path.GetTempPath(), Guid.NewGuid().ToString("N"));
        var hooks = new HookSettings { Fence = $"touch {mark}", Notify = "'/no such/program' --now; touch " + mark };

        var found = await RunHook.FindProgramsAsync(hooks, CancellationToken.None);

        Assert.Equal([("Fence", true), ("Notify", false)], found.Select(hook => (hook.Hook, hook.IsFound)));
        Assert.False(File.Exists(mark));
    }
}
