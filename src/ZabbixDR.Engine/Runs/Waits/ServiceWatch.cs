using ZabbixDR.Engine.Runs.Locks;

namespace ZabbixDR.Engine.Runs.Waits;

/// <summary>Reads all services behind a wait, for its <see cref="WaitWatch"/>.</summary>
public sealed class ServiceWatch
{
    private readonly List<(WatchedService Service, bool HasAlternative)> _services;
    private readonly UnitTraffic? _work;

    private ServiceWatch(
        DeploymentSession deployment, IEnumerable<AwaitedService> services, bool areAwaited, UnitTraffic? work)
    {
        _work = work;
        _services =
        [
            .. services.Select(one => (
                new WatchedService(deployment, deployment.Nodes.Get(one.Node), one.Role, areAwaited)
                {
                    IgnoresStream = one.IsPromoted,
                    Unit = one.Unit,
                },
                one.HasAlternative)),
        ];
    }

    /// <summary>Watches a change of Patroni's members outside a run.</summary>
    /// <param name="what">The change, for messages.</param>
    /// <param name="nodes">The nodes of the members.</param>
    /// <param name="work">The change. It has its own time limit.</param>
    /// <exception cref="DrException"><c>ServiceKeepsFailing</c>, and those of the change.</exception>
    public static Task<T> OfPatroniAsync<T>(
        DeploymentSession deployment,
        string what,
        IEnumerable<INode> nodes,
        Func<CancellationToken, Task<T>> work,
        IProgress<OperationMessage>? messages,
        CancellationToken cancellation)
    {
        var members = nodes.Select(node => new AwaitedService(node.Name, NodeRole.Postgres));
        var services = new ServiceWatch(deployment, members, areAwaited: true, work: null);
        return new WaitWatch(what, null, messages) { ReadServices = services.ReadAsync }.RunAsync(work, cancellation);
    }

    /// <summary>
    /// The services that a step waits for, and the run's own units on its node. If it names none, the errors of the
    /// services that it starts are shown. Otherwise those on its node are, or on all nodes if it has none.
    /// </summary>
    internal static ServiceWatch Of(DeploymentSession deployment, RunNodes nodes, string run, RunStep step)
    {
        var work = step.Node is null ? null : new UnitTraffic(nodes.Observe(step.Node), $"zabbixdr-{run}-");
        var awaited = step.Awaits();
        var services = (awaited ?? Nearby(deployment.Topology, step)).Where(service => nodes.IsReached(service.Node));
        return new(deployment, services, awaited is not null, work);
    }

    internal static IEnumerable<AwaitedService> Nearby(DrTopology topology, RunStep step) =>
        step is NodeStep starting && starting.LeavesRunning().Any()
            ? starting.LeavesRunning().Select(unit => new AwaitedService(step.Node!, null) { Unit = unit })
            : from node in topology.Nodes
              where step.Node is null || step.Node == node.Name
              from role in node.Roles.Intersect([NodeRole.Postgres, NodeRole.Etcd, NodeRole.ZabbixServer])
              select new AwaitedService(node.Name, role);

    /// <summary>Reads them at the same time.</summary>
    internal async Task<WaitReport> ReadAsync(CancellationToken cancellation)
    {
        var isWorking = _work is not null && await _work.HasGrownAsync(cancellation).ConfigureAwait(false);
        if (isWorking)
        {
            return WaitReport.Nothing with { HasProgress = true };
        }

        var reports = await Task.WhenAll(_services.Select(one => one.Service.ReadAsync(cancellation)))
            .ConfigureAwait(false);
        var lost = _services.Where((_, index) => reports[index].IsHopeless).ToList();
        return new WaitReport(
            reports.Any(report => report.HasProgress),
            [.. reports.SelectMany(report => report.Errors)],
            lost.Exists(one => !one.HasAlternative || lost.Count == _services.Count))
        {
            Activity = reports.Select(report => report.Activity).FirstOrDefault(text => text is not null),
        };
    }
}
