using ZabbixDR.Engine.Cluster;
using ZabbixDR.Engine.Recovery.Steps.Patroni;
using ZabbixDR.Engine.Runs.Blocks;
using ZabbixDR.Engine.Runs.Waits;

namespace ZabbixDR.Engine.Recovery.Steps.Zabbix;

/// <summary>
/// Waits until a Zabbix server reports in the database that it is active, or until all servers that were started have
/// reported.
/// </summary>
internal sealed record WaitForZabbix : RunStep
{
    // An active server reports every 5 s. The restored table still calls another node active, so the new one first
    // waits for the failover delay, 60 s by default.
    private static readonly TimeSpan s_fresh = TimeSpan.FromSeconds(15);
    private static readonly TimeSpan s_limit = TimeSpan.FromMinutes(10);
    private static readonly TimeSpan s_pause = TimeSpan.FromMilliseconds(500);

    private bool _mayStart;

    /// <summary>The servers that must report; empty if one active server is enough.</summary>
    public IReadOnlyList<StartedZabbix> Servers { get; init; } = [];

    /// <summary>Plans to wait for all of these servers, active or not.</summary>
    public static WaitForZabbix Plan(IEnumerable<StartedZabbix> servers)
    {
        List<StartedZabbix> started = [.. servers];
        var names = string.Join(" and ", started.Select(server => server.Node));
        return Plan() with
        {
            What = $"Wait until the Zabbix server on {names} reports",
            Why = "A server that sends heartbeats can take over from the active one.",
            Proof = $"Each one is active or a standby, and has reported since its start.",
            Servers = started,
        };
    }

    public static WaitForZabbix Plan() => new()
    {
        Id = "wait-zabbix",
        What = "Wait until a Zabbix server is active",
        Why = "Meanwhile, proxies buffer their values, for one hour by default (ProxyOfflineBuffer). "
            + "A longer outage loses values.",
        Commands = ["(PostgreSQL) SELECT name, status, lastaccess FROM ha_node"],
        Idempotent = true,
        Proof = $"One server is active, and has reported within {s_fresh.TotalSeconds:0} s by the database's clock.",
        Undo = "Nothing to undo: the step only reads.",
        TimeLimit = s_limit,
    };

    public override IEnumerable<string?> OtherNodes() => Servers.Select(server => server.Node);

    public override IEnumerable<AwaitedService> Awaits() =>
        Servers.Count == 0
            ? Deployment.Nodes.With(NodeRole.ZabbixServer)
                .Select(node => new AwaitedService(node.Name, NodeRole.ZabbixServer, HasAlternative: true))
            : Servers.Select(server => new AwaitedService(server.Node, NodeRole.ZabbixServer));

    public override Task DoAsync(IProgress<OperationMessage>? messages, CancellationToken cancellation) =>
        this.UntilDoneAsync(s_pause, cancellation);

    public override IEnumerable<DrTopologyNode> Misses(DrTopology topology, Func<DrTopologyNode, bool> isSilent)
    {
        var servers = topology.NodesWith(NodeRole.ZabbixServer).ToList();
        return servers.All(isSilent) ? servers : [];
    }

    public override async Task<StepState> LookAsync(CancellationToken cancellation)
    {
        var hosts = Deployment.Nodes.With(NodeRole.ZabbixServer).Select(node => node.Name);
        var hopeless = RunNodes.Unfenced(hosts) is []
            ? StepState.Incomplete("all Zabbix servers are fenced")
            : await StrictMode.FindBlockedCommitsAsync(Deployment, RunNodes, cancellation).ConfigureAwait(false);
        if (hopeless is not null)
        {
            return hopeless;
        }

        var (read, failure) = await DrException.TryAsync(() => ReadZabbixHaNodes.RunAsync(Deployment, cancellation))
            .ConfigureAwait(false);
        if (read is null)
        {
            return StepState.NotDone(failure!.Message);
        }

        var running = read.Nodes.Where(IsRunning).ToList();
        var isDone = Servers.Count == 0
            ? running.Exists(node => node.Status == ZabbixHaStatus.Active)
            : Servers.All(server => running.Exists(
                node => node.Name == server.HaName && node.LastAccess > server.LastReport));
        if (!isDone && Servers.Count == 0 && await FindBlocksAsync(cancellation).ConfigureAwait(false) is { } blocks)
        {
            return StepState.Incomplete($"{blocks}. Unblock-DrService starts it");
        }

        var seen = (isDone ? running : read.Nodes).Select(Describe).DefaultIfEmpty("no server has reported");
        return new StepState(isDone, string.Join("; ", seen));
    }

    // An abandoned run may have left each server blocked, and its block cannot be lifted while this run has the lock.
    private async Task<string?> FindBlocksAsync(CancellationToken cancellation)
    {
        const NodeRole Role = NodeRole.ZabbixServer;
        var unit = new NodePaths(Deployment.Topology, PlatformLayout.Debian).UnitOf(Role)!;
        var hosts = Deployment.Nodes.With(Role).Where(node => !_mayStart && RunNodes.IsReached(node.Name));
        var blocks = await Task.WhenAll(
            hosts.Select(node =>
                DrException.TryAsync(() => ServiceBlock.ReadBlockAsync(node, Role, unit, cancellation))))
            .ConfigureAwait(false);
        _mayStart = blocks is [] || blocks.Any(block => block.Value is null);
        return _mayStart ? null : string.Join("; ", blocks.Select(block => block.Value));
    }

    private static string Describe(ZabbixHaNode node)
    {
        var name = node.Name.Length == 0 ? node.Address : node.Name;
        return $"{name} is {node.Status}, reported {node.Age.TotalSeconds:0} s ago";
    }

    /// <summary>Whether a server runs, by its last report.</summary>
    internal static bool IsRunning(ZabbixHaNode node) =>
        node.Status is ZabbixHaStatus.Active or ZabbixHaStatus.Standby && node.Age.Duration() <= s_fresh;
}
