using ZabbixDR.Engine.Runs.Blocks;
using ZabbixDR.Engine.Runs.Journals;
using ZabbixDR.Engine.Runs.Locks;
using ZabbixDR.Engine.Runs.Waits;

namespace ZabbixDR.Engine.Runs;

/// <summary>
/// A resumed run skips the steps that are done, but a service that one of them started may have died since. Later steps
/// would wait for it in vain. So it is started again first. If that fails or is not safe, the run warns and continues:
/// its remaining steps may not need the service.
/// </summary>
internal sealed class DeadServices(
    DeploymentSession deployment, RunNodes nodes, RunHistory history, IProgress<OperationMessage>? messages)
{
    private static readonly TimeSpan s_pause = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan s_patience = TimeSpan.FromMinutes(1);

    private readonly PatroniRestartGuard _guard = new(deployment, nodes, history);

    // The unit of a pooler may require that of Patroni, and would start it.
    private readonly HashSet<string> _withoutPatroni = new(StringComparer.Ordinal);

    /// <summary>Starts them in the order in which they need each other.</summary>
    /// <param name="start">Writes the start of a step's unit to the journal, and does it.</param>
    public async Task StartAsync(Func<NodeStep, string, CancellationToken, Task> start, CancellationToken cancellation)
    {
        var dead = new List<Service>();
        foreach (var service in Expected().Where(one => nodes.IsReached(one.Node)))
        {
            await TryAsync(service, async () =>
                dead.AddRange(await FindDeadAsync(service, cancellation).ConfigureAwait(false))).ConfigureAwait(false);
        }

        foreach (var stage in dead.GroupBy(StageOf).OrderBy(stage => stage.Key))
        {
            var started = new List<Service>();
            foreach (var service in stage)
            {
                await TryAsync(service, () => StartIfSafeAsync(service, started)).ConfigureAwait(false);
            }

            await WaitAsync(started, cancellation).ConfigureAwait(false);
        }

        async Task StartIfSafeAsync(Service service, List<Service> started)
        {
            history.RequireKnownTo([service.Node]);
            if (await FindObstacleAsync(service, cancellation).ConfigureAwait(false) is { } obstacle)
            {
                Leave(service, obstacle);
                return;
            }

            var state = service.IsDown ? "has stopped" : "has not come up";
            Warn($"{service} {state} since the run started it. Starting it again.");
            var step = (NodeStep)service.Step.In(deployment, nodes);
            await start(step, service.Unit, cancellation).ConfigureAwait(false);
            started.Add(service);
        }
    }

    // Each service comes with the last step that left it running. A later stop counts as soon as it has begun.
    private List<Service> Expected()
    {
        var services = new List<Service>();
        foreach (var step in history.Plan.Steps.OfType<NodeStep>().Where(step => history.Last(step) is not null))
        {
            var units = step.LeavesRunning().Where(_ => history.IsDone(step)).ToList();
            services.RemoveAll(one => one.Node == step.Node && (one.Unit == step.Stops() || units.Contains(one.Unit)));
            services.AddRange(units.Select(unit => new Service(step, unit)));
        }

        return services;
    }

    private async Task<Service[]> FindDeadAsync(Service service, CancellationToken cancellation)
    {
        var node = nodes.Observe(service.Node);
        var report = await UnitReport.ReadAsync(node, service.Unit, cancellation).ConfigureAwait(false);

        // systemd may restart a failing service for ever. From an old copy of its file, that service would never get
        // the operator's correction. So it counts as dead until it is active.
        if (!report.IsDown && !(report.ActiveState == "activating" && service.Step.StartsFromCopy()))
        {
            return [];
        }

        var paths = await deployment.SettingsOf(node, cancellation).PathsAsync().ConfigureAwait(false);
        var roles = node.Definition.Roles.Where(role => paths.UnitOf(role) == service.Unit);
        return [service with { Role = roles.Cast<NodeRole?>().FirstOrDefault(), IsDown = report.IsDown }];
    }

    private int StageOf(Service service) => service.Role switch
    {
        NodeRole.Etcd => 0,
        NodeRole.Postgres when service.Node == _guard.Primary => 1,
        NodeRole.Postgres => 2,
        _ => 3,
    };

    private async Task<string?> FindObstacleAsync(Service service, CancellationToken cancellation)
    {
        var fence = await ServiceBlock.LookAsync(nodes.Observe(service.Node), service.Unit, cancellation)
            .ConfigureAwait(false);
        return service.Role switch
        {
            _ when fence.IsThere => $"it is blocked by {ServiceBlock.PathFor(service.Unit)}",
            NodeRole.Postgres =>
                await _guard.FindObstacleAsync(service.Node, service.Unit, cancellation).ConfigureAwait(false),
            not NodeRole.Etcd when _withoutPatroni.Contains(service.Node) =>
                $"its unit could start {deployment.Layout.Service} there",
            _ => null,
        };
    }

    // If the run has waited for a service already, its next step expects that service to work at once.
    private async Task WaitAsync(List<Service> started, CancellationToken cancellation)
    {
        var done = history.Plan.Steps.OfType<RunStep>().Where(history.IsDone).Select(one => one.In(deployment, nodes));
        var waits = started.Select(service => done.LastOrDefault(service.IsAwaitedBy)).OfType<RunStep>();
        foreach (var wait in waits.DistinctBy(step => step.Id))
        {
            var look = () => DrException.TryAsync(() => wait.LookAsync(cancellation));
            var (state, failure) = await Poll.UpTo(s_pause).For(s_patience)
                .UntilAsync(look, seen => seen.Value is { IsDone: true }, cancellation).ConfigureAwait(false);
            if (state is not { IsDone: true })
            {
                Warn($"The result of step {wait.Id} is not restored yet: {state?.Detail ?? failure!.Finding}.");
            }
        }
    }

    private async Task TryAsync(Service service, Func<Task> work)
    {
        try
        {
            await work().ConfigureAwait(false);
        }
        catch (DrException failure) when (failure.Id != FencedNode.FencedOutId && !failure.EndsRun)
        {
            Leave(service, failure.Message.TrimEnd('.'));
        }
    }

    // A service whose role could not be read may be Patroni too.
    private void Leave(Service service, string why)
    {
        if (service.Role is NodeRole.Postgres or null
            && nodes.Observe(service.Node).Definition.Roles.Contains(NodeRole.Postgres))
        {
            _withoutPatroni.Add(service.Node);
        }

        Warn($"{service} is not restarted: {why}. If it should run, start it there with systemctl.");
    }

    private void Warn(string text) => messages?.Report(new OperationMessage(IsWarning: true, text));

    private sealed record Service(NodeStep Step, string Unit, NodeRole? Role = null, bool IsDown = true)
    {
        public string Node => Step.Node!;

        public bool IsAwaitedBy(RunStep step) =>
            step.Awaits()?.Any(one => (one.Node, one.Role) == (Node, Role)) is true;

        public override string ToString() => $"{Unit} on {Node}";
    }
}
