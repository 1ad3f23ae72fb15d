using ZabbixDR.Engine.Nodes;
using ZabbixDR.Engine.Recovery.Unblock;
using ZabbixDR.Engine.Runs;
using ZabbixDR.Engine.Runs.Journals;
using ZabbixDR.Engine.Runs.Locks;
using ZabbixDR.Engine.Runs.Plans;

namespace ZabbixDR.Engine.Tests.Recovery.Simulation;

/// <summary>Operators of a simulated deployment: they run, die, and resume, here or on another machine.</summary>
internal sealed class SimulatedRuns(SimulatedDeployment world)
{
    /// <summary>The run of somebody who wants to begin meanwhile.</summary>
    public const string Another = "another";

    // A run of some hundred points dies now and then at once, and mostly somewhere within.
    private const int MostDeaths = 4;

    // A run takes milliseconds here: one that waits so long waits for what never comes.
    private static readonly TimeSpan s_patience = TimeSpan.FromSeconds(60);

    // What a dead process still waits for never comes either.
    private static readonly TimeSpan s_patienceWithTheDead = TimeSpan.FromSeconds(1);
    private static readonly ChangePermit s_permit = ChangePermit.AfterConsent("a test");

    /// <summary>
    /// Runs a plan to its end, through deaths at points that are drawn, restarts of etcd's nodes, and
    /// others who want the lock.
    /// </summary>
    /// <param name="plan">The plan.</param>
    /// <param name="points">How many points the plan has where nobody disturbs it.</param>
    public async Task<DrRun> LiveAndDieAsync(DrPlan plan, int points)
    {
        for (var deaths = 1 + world.Draw(MostDeaths); deaths > 0; deaths--)
        {
            if (await LiveAsync(plan, world.Draw(points)) is { } run)
            {
                return run;
            }

            if (world.Violations.Count > 0)
            {
                break;
            }

            await MeanwhileAsync(plan);
        }

        return world.Violations.Count > 0 ? RunHistory.Begin(plan).Describe() : (await LiveAsync(plan, int.MaxValue))!;
    }

    /// <summary>Begins a run, or goes on with it, until its end or the end of this life.</summary>
    /// <returns>The run; null where the life ended.</returns>
    /// <param name="plan">The plan.</param>
    /// <param name="points">How many points this life has.</param>
    /// <param name="expected">The errors that may end it.</param>
    public async Task<DrRun?> LiveAsync(DrPlan plan, int points, params string[] expected)
    {
        Clock.Provider = new FastClock();
        world.LetWorkGoOn();
        world.Life.Begin(points);
        using var patience = new CancellationTokenSource(s_patience);
        world.Life.OnDeath = () => patience.CancelAfter(s_patienceWithTheDead);
        try
        {
            if (world.Broken
                is Breakage.IntentWrittenLate or Breakage.IntentOfTheFirstAlone or Breakage.OutcomeForgotten)
            {
                return await BrokenEngine.RunAsync(world.Session, plan, s_permit, world.Broken, patience.Token);
            }

            return HasJournal(plan)
                ? await RunControl.ResumeAsync(world.Session, new(plan.Id), s_permit, _ => { }, null, patience.Token)
                : await RunControl.BeginAsync(world.Session, plan, s_permit, _ => { }, null, patience.Token);
        }
        catch (Exception) when (world.Life.IsDead)
        {
            return null;
        }
        catch (OperationCanceledException)
        {
            var at = (await ListAsync(world)).First(run => run.Id == plan.Id).At;
            throw new TimeoutException($"run {plan.Id} still waits at {at}\n{world.Describe()}");
        }
        catch (DrException refused) when (expected.Contains(refused.Id))
        {
            return null;
        }
        catch (DrException ended) when (ended.Id == "RunHasSucceeded")
        {
            world.Life.Begin(int.MaxValue);
            return (await ListAsync(world)).First(run => run.Id == plan.Id);
        }
    }

    /// <summary>Begins a run, and stops it as Ctrl+C does once a step is done.</summary>
    public async Task InterruptAfterAsync(DrPlan plan, string step)
    {
        Clock.Provider = new FastClock();
        world.Life.Begin(int.MaxValue);
        using var stop = new CancellationTokenSource(s_patience);
        await Assert.ThrowsAsync<RunStoppedException>(
            () => RunControl.BeginAsync(world.Session, plan, s_permit, OnStep, null, stop.Token));

        void OnStep(DrStepResult result)
        {
            if (result.Step == step && result.Status != DrStepStatus.Begun)
            {
                stop.Cancel();
            }
        }
    }

    /// <summary>
    /// Plans the way back from a run; null where no journal tells of it, since it died before it wrote anything.
    /// </summary>
    public async Task<DrPlan?> PlanUndoAsync(DrPlan plan)
    {
        world.LetWorkGoOn();
        world.Life.Begin(int.MaxValue);
        try
        {
            return await UndoPlan.MakeAsync(world.Session, new(plan.Id), CancellationToken.None);
        }
        catch (DrException unknown) when (unknown.Id is "RunNotFound" or "NothingToGoBackTo")
        {
            return null;
        }
    }

    /// <summary>Takes the lock away, as Remove-DrLock does: the run that held it is given up.</summary>
    public async Task GiveUpAsync()
    {
        world.Life.Begin(int.MaxValue);
        foreach (var node in world.Session.Nodes.All.Where(node => node is not UnseenNode))
        {
            await DeploymentLock.BreakAsync(world.Session, node, s_permit, "a test", null, CancellationToken.None);
        }
    }

    /// <summary>
    /// What happens between two lives: the next operator may be on another machine, and another one may want to begin.
    /// </summary>
    public async Task MeanwhileAsync(DrPlan plan)
    {
        // Where a node that is needed was not told of the plan yet, nothing was begun, and only the machine that
        // has the plan may go on.
        var isKnownToNodes = world.Nodes.All(
            node => node.Name == SimulatedTopology.Elsewhere
                || node.Files.Has($"{RunJournals.NodeFolder}/{plan.Id}.jsonl"));
        if (isKnownToNodes && world.Draw(3) == 0)
        {
            world.Here.Lose();
        }

        IReadOnlyList<SimulatedNode> nodes = world.Failovers ? world.Nodes
            : world.RestartsFenced
                && world.With(NodeRole.Postgres)
                    .Where(node => node.Units[world.DatabaseUnit].IsFenced).ToList() is { Count: > 0 } fenced
                    ? fenced
            : world.Etcd.Members is [_, ..] members ? members : world.Nodes;
        var restarting = nodes[world.Draw(nodes.Count)];

        // Where the node goes down between the exchange's two renames, etcd starts empty, and a person has to move that
        // away: it is not drawn.
        if (world.Restarts
            && (!world.Etcd.Members.Contains(restarting) || restarting.Files.Has(SimulatedEtcd.Member))
            && world.Draw(world.Failovers ? 2 : 4) == 0)
        {
            restarting.Restart();
        }

        try
        {
            if (world.Draw(2) == 0)
            {
                await RefuseAnotherAsync(plan);
            }
        }
        catch (ProcessDiedException) when (world.Violations.Count > 0)
        {
            // The test says which.
        }
    }

    private bool HasJournal(DrPlan plan) =>
        world.Here.Has(plan.Id) || world.Nodes.Any(node => node.Files.Has($"{RunJournals.NodeFolder}/{plan.Id}.jsonl"));

    private async Task RefuseAnotherAsync(DrPlan plan)
    {
        var held = world.Nodes.Any(node => SimulatedLock.Owner(node) is not null);
        world.Life.Begin(int.MaxValue);
        var other = SimulatedPlans.Plan(world.Session, Another, new UnblockRequest([], [], false), "Another run", []);
        try
        {
            await RunControl.BeginAsync(world.Session, other, s_permit, _ => { }, null, CancellationToken.None);

            // The command that gave the lock back at the end of a run may have been under way too.
            if (held
                && (await ListAsync(world)).First(run => run.Id == plan.Id).Status != DrRunStatus.Succeeded)
            {
                world.Violate("another run began while the lock was held");
            }
        }
        catch (DrException busy) when (busy.Kind == DrErrorKind.Busy)
        {
            // A lock that was free may have been taken by a command of the dead process that arrived only now.
        }
    }

    /// <summary>The runs that Get-DrRun lists.</summary>
    public static async Task<List<DrRun>> ListAsync(SimulatedDeployment deployment) =>
    [
        .. (await KnownRuns.ListAsync(deployment.Session, (ids, _) => ids, default).ToListAsync())
            .Select(one => one.Run).OfType<DrRun>(),
    ];
}
