using ZabbixDR.Engine.Cluster;
using ZabbixDR.Engine.Nodes.Units;
using ZabbixDR.Engine.Recovery.Steps.Zabbix;
using ZabbixDR.Engine.Runs.Locks;

namespace ZabbixDR.Engine.Recovery.Switchback;

/// <summary>
/// Makes a Zabbix server of a site the active one. Zabbix has no command for it: a standby takes over when the active
/// server stops. If no server of the site is ready, the active one stays.
/// </summary>
internal sealed record MoveZabbixServer : RunStep
{
    // A server reports every 5 s, and a standby looks for a stopped one as often (ha_manager.c).
    private static readonly TimeSpan s_fresh = TimeSpan.FromSeconds(15);
    private static readonly TimeSpan s_stopped = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan s_pause = TimeSpan.FromSeconds(1);

    // The lock admits one run at a time. With one name for all, a run finds the unit that an interrupted one has left.
    private static readonly UnitName s_pauseUnit = new("failback", "zabbix-pause");
    private ZabbixHosts? _hosts;

    public required string Site { get; init; }

    private IEnumerable<INode> ReachedHosts =>
        Deployment.Nodes.With(NodeRole.ZabbixServer).Where(host => RunNodes.IsReached(host.Name));

    public static MoveZabbixServer Plan(string site, TimeSpan timeLimit) => new()
    {
        Id = "move-zabbix",
        What = $"Make a Zabbix server at site {site} the active one",
        Why = "It should run at the same site as its database. A standby takes over only when the active server stops.",
        Commands = [$"(on the node of the active server) {PauseText}"],
        Proof = $"The database names a server at site {site} as the active one, or no server there is ready.",
        Undo = "Run Invoke-DrSwitchback with the other site.",
        TimeLimit = timeLimit,
        Site = site,
    };

    private static string PauseText =>
        $"systemctl stop zabbix-server; sleep {s_stopped.TotalSeconds:0}; systemctl start zabbix-server";

    public override IEnumerable<DrTopologyNode> Misses(DrTopology topology, Func<DrTopologyNode, bool> isSilent)
    {
        var servers = topology.NodesWith(NodeRole.ZabbixServer).Where(node => node.Site == Site).ToList();
        return servers.All(isSilent) ? servers : [];
    }

    public override async Task<StepState> LookAsync(CancellationToken cancellation)
    {
        if (await FindPausesAsync(cancellation).ConfigureAwait(false) is [var paused, ..])
        {
            return StepState.NotDone($"{s_pauseUnit} is left on {paused}");
        }

        var nodes = await ReadAsync(cancellation).ConfigureAwait(false);
        return nodes.FirstOrDefault(IsActive) switch
        {
            null => StepState.NotDone("no Zabbix server is active"),
            var active when IsHere(active) => StepState.Done($"{NameOf(active)} is active"),
            var active when CanMove(active, nodes) => StepState.NotDone($"{NameOf(active)} is active"),
            _ when nodes.Any(IsReconnecting) => StepState.NotDone($"the server at site {Site} is not reporting"),
            var active => StepState.Done(
                $"{NameOf(active)} stays active: no server at site {Site} is ready to take over"),
        };
    }

    public override async Task DoAsync(IProgress<OperationMessage>? messages, CancellationToken cancellation)
    {
        // After a switchover of the database, the servers need some seconds until they report again.
        var nodes = await UntilActiveAsync(_ => true, cancellation).ConfigureAwait(false);
        foreach (var left in await FindPausesAsync(cancellation).ConfigureAwait(false))
        {
            await EndPauseAsync(RunNodes.Change(left), cancellation).ConfigureAwait(false);
            nodes = await UntilActiveAsync(_ => true, cancellation).ConfigureAwait(false);
        }

        var active = nodes.First(IsActive);
        if (IsHere(active) || !CanMove(active, nodes))
        {
            return;
        }

        var host = HostOf(active)!;
        var changed = RunNodes.Change(host.Name);
        var paths = await Deployment.SettingsOf(host, cancellation).PathsAsync().ConfigureAwait(false);
        var pause = PauseOf(paths.ZabbixServerUnit);
        await NodeUnits.StartAsync(changed, pause, cancellation).ConfigureAwait(false);
        try
        {
            await UntilActiveAsync(IsHere, cancellation).ConfigureAwait(false);
        }
        finally
        {
            await EndPauseAsync(changed, CancellationToken.None).ConfigureAwait(false);
        }
    }

    // Ends the pause early: the stopped server starts again, as a standby.
    private static async Task EndPauseAsync(IChangingNode host, CancellationToken cancellation)
    {
        await NodeUnits.CancelAsync(host, s_pauseUnit, cancellation).ConfigureAwait(false);
        await NodeUnits.ForgetAsync(host, s_pauseUnit, cancellation).ConfigureAwait(false);
    }

    // A host that has failed meanwhile must not fail the step. Its unit is left to the next run.
    private async Task<List<string>> FindPausesAsync(CancellationToken cancellation)
    {
        var hosts = await Task.WhenAll(ReachedHosts.Select(FindAsync)).ConfigureAwait(false);
        return [.. hosts.OfType<string>()];

        async Task<string?> FindAsync(INode host)
        {
            var (unit, _) = await DrException.TryAsync(() => NodeUnits.FindAsync(host, s_pauseUnit, cancellation))
                .ConfigureAwait(false);
            return unit is { State: not UnitState.Absent } ? host.Name : null;
        }
    }

    // On the node itself, so that the server starts again even if this machine dies. A plain restart may be faster than
    // the standby, and leave the server active.
    private static UnitRequest PauseOf(string unit)
    {
        var seconds = s_stopped.TotalSeconds.ToString(CultureInfo.InvariantCulture);
        return new UnitRequest(s_pauseUnit, "sh", "-c", "systemctl stop \"$1\" && sleep \"$2\"", "sh", unit, seconds)
        {
            Afterwards = ShellQuoting.Quote(["systemctl", "start", unit]),
            StopGrace = TimeSpan.FromMinutes(1),
        };
    }

    private Task<IReadOnlyList<ZabbixHaNode>> UntilActiveAsync(
        Predicate<ZabbixHaNode> isWanted, CancellationToken cancellation) =>
        Poll.UpTo(s_pause).UntilAsync(
            () => ReadAsync(cancellation),
            nodes => nodes.Any(node => IsActive(node) && isWanted(node)) && !nodes.Any(IsReconnecting),
            cancellation);

    // While the primary moves, nobody can be asked.
    private async Task<IReadOnlyList<ZabbixHaNode>> ReadAsync(CancellationToken cancellation)
    {
        _hosts ??= await ZabbixHosts.ReadAsync(Deployment, ReachedHosts, cancellation).ConfigureAwait(false);
        var asking = () => ReadZabbixHaNodes.RunAsync(Deployment, cancellation);
        return (await DrException.TryAsync(asking).ConfigureAwait(false)).Value?.Nodes ?? [];
    }

    // A load balancer may need longer to find the new primary. After the failover delay, the server counts as lost.
    private bool IsReconnecting(ZabbixHaNode node) =>
        node.Status == ZabbixHaStatus.Standby && node.Age > s_fresh && node.Age <= node.FailoverDelay && IsHere(node);

    private bool CanMove(ZabbixHaNode active, IReadOnlyList<ZabbixHaNode> nodes) =>
        HostOf(active) is not null && nodes.Any(IsReady);

    private static bool IsActive(ZabbixHaNode node) =>
        node.Status == ZabbixHaStatus.Active && node.Age.Duration() <= s_fresh;

    private bool IsReady(ZabbixHaNode node) =>
        node.Status == ZabbixHaStatus.Standby && node.Age.Duration() <= s_fresh && IsHere(node);

    private bool IsHere(ZabbixHaNode node) => HostOf(node)?.Definition.Site == Site;

    private INode? HostOf(ZabbixHaNode node) => _hosts!.Of(node);

    private static string NameOf(ZabbixHaNode node) => node.Name.Length == 0 ? node.Address : node.Name;
}
