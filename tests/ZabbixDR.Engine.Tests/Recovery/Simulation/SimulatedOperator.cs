using System.Text.RegularExpressions;
using ZabbixDR.Engine.Nodes;
using ZabbixDR.Engine.Recovery.Unblock;
using ZabbixDR.Engine.Runs;
using ZabbixDR.Engine.Runs.Plans;
using ZabbixDR.Engine.Status;

namespace ZabbixDR.Engine.Tests.Recovery.Simulation;

/// <summary>Runs each Next of the scenario, and does what Decision says, while a client writes rows.</summary>
internal sealed class SimulatedOperator(SimulatedDeployment world)
{
    // Time limits never end in the simulation. So many requests after the fault, the operator ends the command.
    private const int Patience = 2_000;
    private const int MostCommands = 25;
    private static readonly ChangePermit s_permit = ChangePermit.AfterConsent("a test");

    private readonly HashSet<int> _promised = [];
    private DrStepResult? _lastStep;
    private int _rows;

    public List<string> Transcript { get; } = [];

    /// <summary>Whether a lost host is replaced by a new one.</summary>
    public bool Replaces { get; init; }

    /// <summary>Whether the service was down when the advice first needed the lost host.</summary>
    public bool NeededLostHost { get; private set; }

    /// <summary>A deployment with a Zabbix server at each site, of which all nodes answer.</summary>
    public static SimulatedDeployment CreateWorld(int seed)
    {
        Clock.Provider = new FastClock();
        var all = SimulatedTopology.WithZabbix;
        var topology = all with { Nodes = [.. all.Nodes.Where(node => node.Name != SimulatedTopology.Elsewhere)] };
        return new(seed, topology: topology) { HasSecondFault = true, Patroni = { MayDemote = true } };
    }

    /// <summary>Starts a run, and causes a fault when it comes to a step.</summary>
    public Task<DrException?> StartAsync(DrPlan plan, string? step = null, Action? fault = null) => TryAsync(
        stop => RunControl.BeginAsync(world.Session, plan, s_permit, OnStep(step, fault), null, stop));

    public async Task<DrScenario> AskAsync()
    {
        PassTime();
        return ScenarioRules.Of(await new SimulatedState(world).ReadAsync());
    }

    public async Task FollowAdviceAsync()
    {
        var met = new HashSet<string>();
        while (await AskAsync() is { IsHealthy: false } scenario)
        {
            var advice = $"{scenario.Title}: {scenario.Next} [{scenario.Loses}] {scenario.Decision} ({scenario.Cause})";
            var evidence = string.Concat(scenario.Evidence);
            Transcript.Add(advice);
            Assert.Empty(world.Violations);
            Assert.True(met.Add($"{advice}{evidence}") && met.Count < MostCommands, "the advice circles");
            if (Decide(scenario.Decision ?? ""))
            {
                continue;
            }

            var mayTakeRows = world.Patroni.Primaries.Count == 0 || Regex.IsMatch(scenario.Next!, "^Resume-DrRun");
            if (mayTakeRows && !scenario.Loses.StartsWith("nothing", StringComparison.Ordinal))
            {
                _promised.Clear();
            }

            var error = await TypeAsync(scenario.Next!);
            Assert.True(error is null, error?.Finding);
        }

        Assert.Empty(world.Violations);
        Assert.Subset(SimulatedPostgres.In(world.Node(Assert.Single(world.Patroni.Primaries)))!.Rows, _promised);
        Assert.All(world.Nodes, node => Assert.Null(SimulatedLock.Owner(node)));
        Assert.All(world.Nodes, node => Assert.True(node.Units.Values.First() is { IsActive: true, IsFenced: false }));
    }

    /// <returns>The command's error; null if it has none.</returns>
    public Task<DrException?> TypeAsync(string command) => TryAsync(async stop =>
    {
        var (words, session, run) = (command.Split(' '), world.Session, $"run{Transcript.Count}");
        Transcript.Add($"PS> {command}");
        switch (words)
        {
            case ["Resume-DrRun", var id, ..]:
                var accepts = words.Contains("-AcceptLoss");
                var resume = new ResumeRequest(id)
                {
                    Fenced = Of("-Fenced"),
                    AcceptsLoss = accepts,
                    SkipsBackup = words.Contains("-SkipBackup"),
                };
                await RunControl.ResumeAsync(session, resume, s_permit, OnStep(), null, stop);
                break;
            case ["Stop-DrRun", var id]:
                await (await AbandonRun.FindAsync(session, id, stop)).RunAsync(s_permit, "a test", true, null, stop);
                break;
            case ["Remove-EtcdMember", var nameOrId]:
                var member = world.Etcd.Serving!.Learners
                    .FirstOrDefault(one => $"{world.Etcd.Serving.IdOf(one):x}" == nameOrId.Trim('\''), nameOrId);
                world.Etcd.Serving!.Remove(world.Etcd.Serving.IdOf(member));
                world.Node(member).Units[SimulatedEtcd.Unit].IsActive = false;
                break;
            case ["ssh", var host, "sudo", "systemctl", var verb, .., var unit]:
                var node = world.Node(host.Split('.')[0]);
                world.Forget(node);
                Assert.Empty(SimulatedSystemctl.Run(node, [verb, $"{unit}.service"]).Error);
                break;
            default:
                await RunControl.BeginAsync(session, await PlanAsync(), s_permit, OnStep(), null, stop);
                break;
        }

        async Task<DrPlan> PlanAsync() => words[0] switch
        {
            "Undo-DrRun" => await UndoPlan.MakeAsync(session, new(words[1]) { Fenced = Of("-Fenced") }, stop),
            "Unblock-DrService" =>
                await UnblockPlan.MakeAsync(session, new(Of("-Node"), Of("-Fenced"), words.Contains("-Force")), stop),
            "Restore-DrSite" => AdvisedPlans.Rebuild(world, run, Of(words[^2])),
            "Restore-EtcdSnapshot" =>
                words[1] == "-Fresh" ? SimulatedPlans.Fresh(world, run) : SimulatedPlans.Restore(world, run),
            "Restore-DrCluster" => ClusterRebuildSimulationTests.Plan(world, run),
            "Repair-EtcdQuorum" => AdvisedPlans.Repair(world, run, Of("-Survivor").FirstOrDefault()),
            "Restore-PgPointInTime" =>
                SimulatedPlans.Recovery(world, run, SimulatedPlans.PointInTime with { Node = Of("-Node")[0] }),
            _ => throw new UnknownToSimulationException($"the advice {command}"),
        };

        List<string> Of(string parameter) =>
        [
            .. from name in words.SkipWhile(word => word != parameter).Skip(1).Take(1).SelectMany(one => one.Split(','))
               from node in world.Nodes
               where node.Name == name || node.Definition.Site == name
               select node.Name,
        ];
    });

    private Action<DrStepResult> OnStep(string? step = null, Action? fault = null) => result =>
    {
        lock (world.Life.Gate)
        {
            _lastStep = result;
            if (result.Step == step)
            {
                step = null;
                world.Life.EndAfter(Patience);
                fault!();
            }
        }
    };

    // Where the advice has a way on without a host, the operator takes it.
    private bool Decide(string decision)
    {
        if (decision.Contains("Free disk space", StringComparison.Ordinal))
        {
            world.Nodes.Single(node => node.IsDiskFull).IsDiskFull = false;
            return true;
        }

        if (decision.Contains("etcdctl member promote", StringComparison.Ordinal) && world.Etcd.Serving is { } etcd)
        {
            etcd.Voters.UnionWith(etcd.Learners);
            etcd.Learners.Clear();
            return true;
        }

        if (!Regex.IsMatch(decision, "Power on ") || Regex.IsMatch(decision, "stays? off|keep (it|the rest) off"))
        {
            return false;
        }

        NeededLostHost |= world.Patroni.Primaries.Count == 0 || world.Zabbix.Active is null;
        var lost = world.Nodes.Where(node => node.IsOff).ToList();
        world.ReplaceHosts(lost.Where(_ => Replaces).Select(node => node.Name));
        lost.ForEach(node => node.PowerOn());
        return true;
    }

    private void PassTime()
    {
        world.Life.Begin(int.MaxValue);
        for (var round = 0; round < 8 * SimulatedPatroni.Expiry; round++)
        {
            world.Settle();
        }

        foreach (var primary in world.Patroni.Primaries)
        {
            SimulatedPostgres.In(world.Node(primary))!.Rows.Add(++_rows);
            _promised.Add(_rows);
        }

        world.Settle();
    }

    private async Task<DrException?> TryAsync(Func<CancellationToken, Task> command)
    {
        using var stop = new CancellationTokenSource(TimeSpan.FromMinutes(3));
        world.Life.Begin(int.MaxValue);
        world.Life.OnDeath = () => stop.CancelAfter(TimeSpan.FromSeconds(1));
        try
        {
            await command(stop.Token);
            return null;
        }
        catch (Exception) when (world.Life.IsDead)
        {
            var why = string.Join("; ", world.Violations.DefaultIfEmpty("it does not end"));
            Transcript.Add($"{why}, at {_lastStep?.Step}: {_lastStep?.Detail}");
            return DrException.Of(DrErrorKind.Timeout, null, "The command", why, "");
        }
        catch (DrException failure)
        {
            Transcript.Add(failure.Finding);
            return failure;
        }
    }
}
