using ZabbixDR.Engine.Cluster;
using ZabbixDR.Engine.Observation.SingleServer;
using ZabbixDR.Engine.Recovery.Acceptance;
using ZabbixDR.Engine.Recovery.Steps.Configuration;
using ZabbixDR.Engine.Runs.Journals;
using ZabbixDR.Engine.Runs.Prerequisites;
using ZabbixDR.Engine.Runs.Waits;

namespace ZabbixDR.Engine.Recovery.Configuration;

/// <summary>
/// Restarts a service that uses restored files, and waits until it works. The steps of a run follow each other, so at
/// most one member of etcd and one of Patroni is down.
/// </summary>
internal sealed record RestartService : NodeStep
{
    private const string Script =
        """
        set -eu
        systemctl restart "$1"
        mark "$2"
        """;

    private const string ReloadScript =
        """
        set -eu
        systemctl reload "$1"
        mark "$2"
        """;

    // Stopping PostgreSQL writes a checkpoint, and starting it replays the WAL since the last one.
    private static readonly TimeSpan s_limit = TimeSpan.FromMinutes(15);
    private static readonly TimeSpan s_pause = TimeSpan.FromSeconds(1);

    public required string Run { get; init; }
    public required string Unit { get; init; }
    public required ServiceKind Kind { get; init; }
    private string Mark => $"{RunJournals.NodeFolder}/{Run}.{Unit}.restarted";

    public static RestartService Plan(INode node, ServiceToRestart service, string run) =>
        service.Kind != ServiceKind.PostgresReload ? Restart(node, service, run) : Restart(node, service, run) with
        {
            What = $"Reload {service.Unit}",
            Why = "It then rereads its authentication rules. No session is disconnected.",
            Commands = [$"systemctl reload {service.Unit}"],
        };

    private static RestartService Restart(INode node, ServiceToRestart service, string run) => new()
    {
        Id = Named("restart", node, service.Unit),
        Node = node.Name,
        What = $"Restart {service.Unit}",
        Why = "It reads the restored files only at startup.",
        Commands = [$"systemctl restart {service.Unit}"],
        Destructive = true,
        Idempotent = true,
        Proof = service.Kind switch
        {
            ServiceKind.Etcd => "The member answers a linearizable read.",
            ServiceKind.Postgres or ServiceKind.PostgresReload => "PostgreSQL accepts writes.",
            ServiceKind.Patroni => "PostgreSQL on that node is streaming from the primary.",
            _ => "systemd reports the unit as active.",
        },
        Undo = "Not needed.",
        TimeLimit = s_limit,
        Run = run,
        Unit = service.Unit,
        Kind = service.Kind,
    };

    public override IEnumerable<AwaitedService>? Awaits() =>
        Kind switch
        {
            ServiceKind.Etcd => [new(Node!, NodeRole.Etcd)],
            ServiceKind.Patroni or ServiceKind.Postgres => [new(Node!, NodeRole.Postgres)],
            _ => null,
        };

    public override IEnumerable<string> LeavesRunning() => [Unit];

    public override IEnumerable<DrTopologyNode> Misses(DrTopology topology, Func<DrTopologyNode, bool> isSilent)
    {
        var members = topology.NodesWith(NodeRole.Etcd).ToList();
        var others = members.Count(member => member.Name != Node && !isSilent(member));
        return Kind == ServiceKind.Etcd && others * 2 <= members.Count ? members.Where(isSilent) : [];
    }

    public override async Task<StepState> LookAsync(CancellationToken cancellation)
    {
        if (await NodeFiles.StatAsync(Seen, Mark, cancellation, user: null).ConfigureAwait(false) is null)
        {
            return StepState.NotDone($"{Unit} was not restarted");
        }

        var report = await UnitReport.ReadAsync(Seen, Unit, cancellation).ConfigureAwait(false);
        if (report.ActiveState != "active")
        {
            return StepState.NotDone($"{Unit} is {report.ActiveState}");
        }

        var isBack = Kind switch
        {
            ServiceKind.Etcd => await IsHealthyAsync(Node!, cancellation).ConfigureAwait(false),
            ServiceKind.Patroni =>
                await PatroniTarget.IsStreamingAsync(Deployment, Seen, cancellation).ConfigureAwait(false),
            ServiceKind.Postgres or ServiceKind.PostgresReload =>
                (await ServerState.ReadAsync(Deployment.Postgres, Seen, cancellation).ConfigureAwait(false)).IsWritable,
            _ => true,
        };
        return new StepState(isBack, $"{Unit} was restarted{(isBack ? "" : ", but is not ready yet")}");
    }

    public override async Task DoAsync(IProgress<OperationMessage>? messages, CancellationToken cancellation)
    {
        if (await NodeFiles.StatAsync(Seen, Mark, cancellation, user: null).ConfigureAwait(false) is null)
        {
            await RequireOthersAsync(cancellation).ConfigureAwait(false);
            if (Kind == ServiceKind.Postgres)
            {
                await RestartServer.RunAsync(Deployment, Changed, s_limit, cancellation).ConfigureAwait(false);
            }

            var script = Kind switch
            {
                ServiceKind.Postgres => """mark "$2" """,
                ServiceKind.PostgresReload => ReloadScript,
                _ => Script,
            };
            var restart = AsOwner.Script(script, Unit, Mark) with { TimeLimit = s_limit, Title = What };
            await Changed.RunAsync(restart, cancellation).ConfigureAwait(false);
        }

        await this.UntilDoneAsync(s_pause, cancellation).ConfigureAwait(false);
    }

    // The state may have changed since the plan was made.
    private async Task RequireOthersAsync(CancellationToken cancellation)
    {
        if (Kind == ServiceKind.Etcd)
        {
            var members = Deployment.Nodes.With(NodeRole.Etcd);
            var others = members.Where(member => member.Name != Node);
            var healthy = await Task.WhenAll(others.Select(other => IsHealthyAsync(other.Name, cancellation)))
                .ConfigureAwait(false);
            if (healthy.Count(isHealthy => isHealthy) <= members.Count / 2)
            {
                throw EtcdMajorityAtRisk(healthy.Count(isHealthy => isHealthy), members.Count);
            }
        }

        if (Kind is ServiceKind.Postgres or ServiceKind.PostgresReload)
        {
            await RequireStartableAsync(cancellation).ConfigureAwait(false);
        }

        if (Unit == new NodePaths(Deployment.Topology, PlatformLayout.Debian).ZabbixServerUnit)
        {
            await SchemaMismatch.RequireNoUpgradeAsync(Deployment, Seen, cancellation).ConfigureAwait(false);
        }

        if (Kind == ServiceKind.Patroni)
        {
            var cluster = await Deployment.Patroni.GetClusterAsync(cancellation).ConfigureAwait(false);
            var leader = cluster.Leader is { } name ? PatroniTarget.Of(Deployment, cluster, name) : null;
            if (leader is not { Member.IsPrimary: true } || leader.Node.Name == Node)
            {
                throw PatroniLeaderAtRisk(isLeader: leader?.Node.Name == Node);
            }
        }
    }

    // The server still runs. A restored file may not fit it any more, for example after an upgrade.
    private async Task RequireStartableAsync(CancellationToken cancellation)
    {
        var instance = await ServerInstance.Reader(Deployment, Seen)!(cancellation).ConfigureAwait(false);
        try
        {
            await (instance.Objection is { } objection
                ? throw objection
                : new ServerStartNeeded(Node!).TryAsync(Deployment, cancellation)).ConfigureAwait(false);
        }
        catch (DrException failure) when (failure.Kind == DrErrorKind.Precondition)
        {
            throw ServerRestartRefused(failure.CameBack);
        }
    }

    private async Task<bool> IsHealthyAsync(string member, CancellationToken cancellation) =>
        (await Deployment.Etcd.LookAsync(member, cancellation).ConfigureAwait(false)).State
            == EtcdEndpointState.Healthy;

    /// <error>The etcd member was not restarted, because etcd would lose its quorum.</error>
    private DrException EtcdMajorityAtRisk(int healthy, int members) => DrException.Of(
        DrErrorKind.Precondition,
        Node,
        $"Restarting {Unit}",
        $"only {healthy} of the other members are healthy, and etcd needs {(members / 2) + 1} of {members}",
        "The member was not restarted. Check Test-EtcdEndpoint.");

    /// <error>PostgreSQL was not restarted, because it might not come up with the restored files.</error>
    private DrException ServerRestartRefused(string finding) => DrException.Of(
        DrErrorKind.Precondition,
        Node,
        $"Applying the restored files to {Unit}",
        finding,
        "The files are in place, but PostgreSQL still runs with its previous settings. Fix the cause.");

    /// <error>Patroni was not restarted, because no other server would accept writes.</error>
    private DrException PatroniLeaderAtRisk(bool isLeader) => DrException.Of(
        DrErrorKind.Precondition,
        Node,
        $"Restarting {Unit}",
        isLeader ? "it is the leader, and no other server would accept writes" : "no other server is the primary",
        "It was not restarted. Check Get-PatroniCluster. Invoke-PatroniSwitchover makes another server the primary.")
        .Advising(RepairCmdlets.Switchover);
}
