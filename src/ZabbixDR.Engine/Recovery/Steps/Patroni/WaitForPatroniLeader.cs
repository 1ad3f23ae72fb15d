using ZabbixDR.Engine.Etcd;
using ZabbixDR.Engine.Nodes.Units;
using ZabbixDR.Engine.Patroni;
using ZabbixDR.Engine.Patroni.Promotion;
using ZabbixDR.Engine.Recovery.Steps.Postgres;
using ZabbixDR.Engine.Runs.Blocks;
using ZabbixDR.Engine.Runs.Waits;

namespace ZabbixDR.Engine.Recovery.Steps.Patroni;

/// <summary>
/// Waits until Patroni has a leader again, and commits there. Patroni may promote none of the servers that answer. The
/// step then warns and ends: a server that is promoted against Patroni's decision may lack commits.
/// </summary>
internal sealed record WaitForPatroniLeader : RunStep
{
    /// <summary>How to find out why Patroni promotes no server.</summary>
    public static readonly string WhyNoLeader = "The logs of Patroni and PostgreSQL show why. "
        + "If one contains 'is not a child of this server's history' or repeatedly waits for WAL, "
        + "another site continued without this one: start that site. If it is permanently lost, "
        + $"abandon this run with {RunCommands.Abandon(null)}. "
        + "Get-DrScenario then shows the command that recovers its data from the "
        + "archive.";

    // Patroni notices that etcd is back within loop_wait, 10 s by default. It promotes a server once the leader key's
    // ttl is over, 30 s by default.
    private static readonly TimeSpan s_usual = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan s_limit = TimeSpan.FromMinutes(5);
    private static readonly TimeSpan s_pause = TimeSpan.FromMilliseconds(500);
    private static readonly string s_stillNone = $"Patroni still has no leader. {WhyNoLeader}";
    private string? _end;

    public required string Voter { get; init; }
    public required string Sync { get; init; }
    public required string User { get; init; }
    public required IReadOnlyList<string> Write { get; init; }

    /// <returns>The step; null for a deployment without Patroni.</returns>
    public static WaitForPatroniLeader? Plan(DeploymentSession deployment, string voter, string run)
    {
        if (deployment.Topology.Patroni is null)
        {
            return null;
        }

        var postgres = deployment.Topology.Postgres!;
        var write = CommitTestMessage.Arguments(postgres, run);
        var syncKey = $"{DcsKeys.Folder(deployment.Patroni.Settings)}/sync";
        return new()
        {
            Id = "wait-leader",
            What = "Wait until Patroni has a leader, if it may promote a server, and commit there",
            Why = "Patroni decides by itself, from its last record of the synchronous standbys. "
                + "This run does not promote any server.",
            Commands =
            [
                PatroniLogins.Command,
                ArchiveBypass.Command,
                $"(etcd) read {syncKey}",
                "(Patroni) GET /patroni on each node",
                $"(on the leader) {Psql.Stored(postgres.User, write)}",
            ],
            Idempotent = true,
            Proof = "A test commit succeeds on the server that Patroni reports as the primary. If Patroni's key /sync "
                + "forbids the promotion of every reachable server, the step ends with a warning instead.",
            Undo = "Nothing to undo: the message is in the WAL only.",
            TimeLimit = s_limit,
            Voter = voter,
            Sync = syncKey,
            User = postgres.User,
            Write = [.. write],
        };
    }

    public override IEnumerable<string?> OtherNodes() => [Voter];

    public override IEnumerable<AwaitedService> Awaits() => ServerNames().Where(RunNodes.IsReached)
        .Select(server => new AwaitedService(server, NodeRole.Postgres, HasAlternative: true) { IsPromoted = true });

    public override Task<StepState> LookAsync(CancellationToken cancellation) =>
        Task.FromResult(_end is null ? StepState.NotDone("nothing was committed yet") : StepState.Done(_end));

    public override async Task DoAsync(IProgress<OperationMessage>? messages, CancellationToken cancellation)
    {
        await using var bypass = Begin(new(ServerNames()), messages);
        await new PatroniLogins(Deployment, RunNodes, Voter, messages).RenewAsync(ServerNames(), cancellation)
            .ConfigureAwait(false);
        var sync = await Deployment.Etcd
            .WithAsync(Voter, etcd => EtcdKeys.ReadAsync(etcd, Sync, linearizable: true, cancellation), cancellation)
            .ConfigureAwait(false);
        var named = PatroniSync.Parse(sync);
        var (waited, isTold) = (ElapsedTimer.StartNew(), false);
        await Poll.UpTo(s_pause).UntilAsync(IsDecidedAsync, cancellation).ConfigureAwait(false);

        async Task<bool> IsDecidedAsync()
        {
            var (servers, silent) = await AskAsync(cancellation).ConfigureAwait(false);
            if (servers.Find(server => server.Status.IsRunningPrimary) is { } leader)
            {
                _end = await CommitAsync(leader.Node, servers.Count == 1, messages, cancellation).ConfigureAwait(false);
                return true;
            }

            if (named?.AgainstPromotion([.. servers.Select(server => server.Status.Name ?? server.Node)]) is { } reason)
            {
                var names = servers.Select(server => server.Node).DefaultIfEmpty("the servers, since none answers");
                var failures = string.Concat(silent.Select(failure => $" {failure.Finding}."));
                _end = $"Patroni will promote none of {string.Join(", ", names)}: {reason}.{failures}";
                messages?.Report(new OperationMessage(IsWarning: true, _end));
                return true;
            }

            // An abandoned run may have blocked them all, or the operator has stopped them to prevent a promotion. Only
            // a later command can change that, and it needs the lock.
            if (servers.Count == 0 && await AreAllStoppedAsync(cancellation).ConfigureAwait(false))
            {
                _end = "Patroni is not running on any server. Get-DrScenario shows the next command.";
                messages?.Report(new OperationMessage(IsWarning: true, _end));
                return true;
            }

            if (!isTold && waited.Elapsed > s_usual)
            {
                isTold = true;
                messages?.Report(new OperationMessage(IsWarning: true, s_stillNone));
            }

            return false;
        }
    }

    private async Task<bool> AreAllStoppedAsync(CancellationToken cancellation)
    {
        var unit = new NodePaths(Deployment.Topology, PlatformLayout.Debian).PatroniUnit;
        var reading = ServerNames().Where(RunNodes.IsReached).Select(name => IsStoppedAsync(RunNodes.Observe(name)));
        return !(await Task.WhenAll(reading).ConfigureAwait(false)).Contains(false);

        async Task<bool> IsStoppedAsync(INode node) =>
            (await ServiceBlock.LookAsync(node, unit, cancellation).ConfigureAwait(false)).IsThere
            || (await UnitProperties.ReadAsync(node, unit, "ActiveState,MainPID", cancellation)
                .ConfigureAwait(false))["ActiveState"] == "inactive";
    }

    private IEnumerable<string> ServerNames() => Deployment.Nodes.With(NodeRole.Postgres).Select(node => node.Name);

    private async Task<(List<Server> Servers, List<DrException> Silent)> AskAsync(CancellationToken cancellation)
    {
        var asking = Deployment.Nodes.With(NodeRole.Postgres).Select(AskAsync);
        var answers = await Task.WhenAll(asking).ConfigureAwait(false);
        return (
            [.. answers.Select(one => one.Server).OfType<Server>()],
            [.. answers.Select(one => one.Failure).OfType<DrException>()]);

        async Task<(Server? Server, DrException? Failure)> AskAsync(INode node)
        {
            var asking = () => Deployment.Patroni.GetStatusAsync(node, cancellation);
            var (status, failure) = await DrException.TryAsync(asking).ConfigureAwait(false);
            return (status is null ? null : new Server(node.Name, status), failure);
        }
    }

    private async Task<string> CommitAsync(
        string leader, bool isAlone, IProgress<OperationMessage>? messages, CancellationToken cancellation)
    {
        if (!RunNodes.IsReached(leader))
        {
            var unproven = $"{leader} is the leader. "
                + "No commit was tried there, since the node could not be reached when the run began.";
            messages?.Report(new OperationMessage(IsWarning: true, unproven));
            return unproven;
        }

        if (isAlone && await StrictMode.IsOnAsync(Deployment, RunNodes.Observe(leader), cancellation)
            .ConfigureAwait(false))
        {
            var blocked = $"{leader} is the leader, but cannot commit: synchronous_mode_strict is on, and no standby "
                + "is left. Get-DrScenario shows the next command.";
            messages?.Report(new OperationMessage(IsWarning: true, blocked));
            return blocked;
        }

        var write = Psql.Stored(User, Write) with { TimeLimit = s_limit };
        var written = await RunNodes.Change(leader).RunAsync(write, cancellation).ConfigureAwait(false);
        return $"{leader} is the leader, committed at {written.Output.Trim()}";
    }

    /// <summary>A server that answers, and its status in Patroni.</summary>
    private sealed record Server(string Node, PatroniStatus Status);
}
