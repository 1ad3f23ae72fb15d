using ZabbixDR.Engine.Etcd;
using ZabbixDR.Engine.Patroni;
using ZabbixDR.Engine.Recovery.Steps.Patroni;
using ZabbixDR.Engine.Recovery.Steps.Postgres;
using ZabbixDR.Engine.Runs.Leftovers;
using ZabbixDR.Engine.Runs.Locks;
using ZabbixDR.Engine.Runs.Prerequisites;
using ZabbixDR.Engine.Runs.Waits;

namespace ZabbixDR.Engine.Recovery.Failover;

/// <summary>
/// Waits until a surviving server is the primary, and commits there. Patroni promotes one by itself if it cannot lack
/// commits. If it may, and the user has accepted the loss, the step requests a failover.
/// </summary>
internal sealed record PromoteSurvivor : RunStep
{
    // Patroni decides in its first loop after the leader key is gone. The loops of a server that waits are 10 s apart
    // by default, but the deletion of the key starts one at once.
    private static readonly TimeSpan s_patience = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan s_longestWait = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan s_usual = TimeSpan.FromMinutes(1);
    private static readonly string s_stillNone = $"There is still no primary. {WaitForPatroniLeader.WhyNoLeader}";

    // Patroni itself waits twice loop_wait, which is 20 s by default.
    private static readonly TimeSpan s_failoverLimit = TimeSpan.FromSeconds(60);
    private static readonly TimeSpan s_pause = TimeSpan.FromMilliseconds(300);
    private string? _committed;

    public required IReadOnlyList<string> Servers { get; init; }
    /// <summary>Their names in Patroni, which tells a member's own name only from 3.2 on.</summary>
    public IReadOnlyList<string> Members { get; init; } = [];

    public required string Voter { get; init; }
    public required string LeaderKey { get; init; }

    /// <summary>Whether it may request the promotion of a server that Patroni does not choose by itself.</summary>
    public required bool MayLackCommits { get; init; }
    public required string User { get; init; }
    public required IReadOnlyList<string> Write { get; init; }

    /// <summary>Whether the first server gets the leader lock although its tags forbid its promotion.</summary>
    public bool IsBarLifted { get; init; }

    /// <summary>Whether the first server is known to have every confirmed commit.</summary>
    public bool HasEveryCommit { get; init; }

    /// <param name="found">The state of the deployment.</param>
    /// <param name="leaderKey">Patroni's leader key.</param>
    /// <param name="postgres">The connection settings.</param>
    /// <param name="run">The run's id, which is the test message.</param>
    public static PromoteSurvivor Plan(SiteFailover found, string leaderKey, PostgresSettings postgres, string run)
    {
        var (servers, isBarLifted) = (found.Left, found.IsBarred && found.IsForced);

        // Patroni may also refuse a server with every commit, as one that lags by WAL that nobody had confirmed.
        var mayRequest = found.IsForced || ((found.HasEveryCommit || found.IsVouchedFor) && servers.Count == 1);
        var write = CommitTestMessage.Arguments(postgres, run);
        var names = string.Join(" or ", servers.Select(server => server.Node.Name));
        var condition = $"if there is no leader for {s_patience.TotalSeconds:0} s";
        var failover = isBarLifted
            ? $"(etcd, {condition}) create {leaderKey} with the name and the lease of {servers[0].Member}"
            : $"(Patroni, {condition}) POST /failover";
        return new PromoteSurvivor
        {
            Id = "promote",
            What = $"Wait until {names} is the primary, and commit there",
            Why = found.IsForced
                ? "Patroni does not promote a server that may lack commits. You accept the loss with -Force."
                : "Patroni automatically promotes a server that has all commits.",
            Commands =
            [
                "(Patroni) GET /patroni",
                PatroniLogins.Command,
                ArchiveBypass.Command,
                .. mayRequest ? [failover] : Array.Empty<string>(),
                Psql.Stored(postgres.User, write).ToString(),
            ],
            Idempotent = true,
            Proof = "psql on the server that Patroni reports as a running primary prints the position of a commit.",
            Undo = "Cannot be undone: new writes are on the new timeline only.",
            TimeLimit = TimeSpan.FromMinutes(10),
            Servers = [.. servers.Select(server => server.Node.Name)],
            Members = [.. servers.Select(server => server.Member)],
            Voter = found.Voter,
            LeaderKey = leaderKey,
            MayLackCommits = mayRequest,
            IsBarLifted = isBarLifted,
            HasEveryCommit = found.HasEveryCommit && !found.MayHaveLostCommits,
            User = postgres.User,
            Write = [.. write],
        };
    }

    /// <summary>What an archive that cannot be read might have held.</summary>
    private string Unread => (HasEveryCommit
        ? "The server has every confirmed commit, so the unread archive has none that it lacks. "
        : "The unread archive may have commits that the server lacks: those that were archived, and not streamed. ")
        + "It may also have a timeline with the number that the server is about to use. "
        + "When the repository is back, check this with Test-DrReadiness recovery.timeline.";

    public override IEnumerable<string?> OtherNodes() => [Voter, .. Servers];

    public override IEnumerable<Prerequisite> Needs() =>
        Servers.SelectMany(server => new Prerequisite[]
        {
            // The service is down already, and Patroni may promote a server without them.
            new PsqlLoginNeeded(server) { IsOptional = true },
            new PatroniLoginNeeded(server) { IsOptional = true },
        });

    public override IEnumerable<AwaitedService> Awaits() =>
        Servers.Select(name => new AwaitedService(name, NodeRole.Postgres, HasAlternative: true) { IsPromoted = true });

    public override IReadOnlyList<string> AcceptedPrimaries() => Servers;

    // Patroni has refused the server, and only a plan with -Force may overrule it.
    public override bool FailsAgain(string error, RunLeftovers found) =>
        error == nameof(FailoverErrors.SurvivorNotPromoted) && !MayLackCommits && !found.Writers.Any();

    public override Task<StepState> LookAsync(CancellationToken cancellation) => Task.FromResult(
        _committed is null ? StepState.NotDone("nothing was committed yet") : StepState.Done(_committed));

    public override async Task DoAsync(IProgress<OperationMessage>? messages, CancellationToken cancellation)
    {
        await using var bypass = Begin(new(Servers) { Consequence = Unread }, messages);
        await new PatroniLogins(Deployment, RunNodes, Voter, messages).RenewAsync(Servers, cancellation)
            .ConfigureAwait(false);
        var (waited, leaderless) = (ElapsedTimer.StartNew(), new ElapsedTimer());
        var (isRequested, isTold) = (false, false);
        await Poll.UpTo(s_pause).UntilAsync(IsPromotedAsync, cancellation).ConfigureAwait(false);

        async Task<bool> IsPromotedAsync()
        {
            var servers = await Task.WhenAll(Servers.Select(AskAsync)).ConfigureAwait(false);
            foreach (var (name, _) in servers.Where(server => server.Status is { IsRunningPrimary: true }))
            {
                if (await CommitAsync(name, cancellation).ConfigureAwait(false))
                {
                    return true;
                }
            }

            // Without a leader, Patroni reports the state running for a standby, not streaming.
            var waiting = Array.Find(servers, one => one.Status is { IsPrimary: false, State: PatroniState.Running });
            if (waiting.Status is null || await HasLeaderAsync(cancellation).ConfigureAwait(false))
            {
                leaderless.Reset();
            }
            else
            {
                leaderless.Start();
            }

            if (MayLackCommits && !isRequested && leaderless.Elapsed > s_patience)
            {
                var planned = Members.ElementAtOrDefault(Array.IndexOf(servers, waiting));
                var member = waiting.Status!.Name ?? planned ?? waiting.Name;
                await (IsBarLifted
                    ? GiveLockAsync(member, cancellation)
                    : FailoverAsync(waiting.Name, member, messages, cancellation)).ConfigureAwait(false);
                isRequested = true;
            }
            else if (leaderless.Elapsed > s_longestWait)
            {
                throw FailoverErrors.SurvivorNotPromoted(string.Join(", ", Servers), leaderless.Elapsed);
            }

            if (waited.Elapsed > s_longestWait)
            {
                await RequireNoOtherPrimaryAsync(cancellation).ConfigureAwait(false);
            }

            if (!isTold && waited.Elapsed > s_usual)
            {
                isTold = true;
                messages?.Report(new OperationMessage(IsWarning: true, s_stillNone));
            }

            return false;
        }

        async Task<(string Name, PatroniStatus? Status)> AskAsync(string name)
        {
            var asking = () => Deployment.Patroni.GetStatusAsync(RunNodes.Observe(name), cancellation);
            return (name, (await DrException.TryAsync(asking).ConfigureAwait(false)).Value);
        }
    }

    // While etcd does not answer, Patroni cannot promote a server either.
    private async Task<bool> HasLeaderAsync(CancellationToken cancellation) =>
        await ReadLeaderAsync(cancellation).ConfigureAwait(false) is not { Value: null };

    private async Task<Key?> ReadLeaderAsync(CancellationToken cancellation)
    {
        var reading = () => Deployment.Etcd.WithAsync(
            Voter,
            async etcd => new Key(
                await EtcdKeys.ReadAsync(etcd, LeaderKey, linearizable: true, cancellation).ConfigureAwait(false)),
            cancellation);
        return (await DrException.TryAsync(reading).ConfigureAwait(false)).Value;
    }

    // A lost primary that starts before its key is gone keeps the lead, and the wait would never end.
    private async Task RequireNoOtherPrimaryAsync(CancellationToken cancellation)
    {
        if (await ReadLeaderAsync(cancellation).ConfigureAwait(false) is not { Value: { } leader }
            || Members.Contains(leader))
        {
            return;
        }

        foreach (var node in Deployment.Nodes.With(NodeRole.Postgres).Where(node => !Servers.Contains(node.Name)))
        {
            var (status, _) = await DrException.TryAsync(() => Deployment.Patroni.GetStatusAsync(node, cancellation))
                .ConfigureAwait(false);
            if (status is { IsRunningPrimary: true } && (status.Name ?? node.Name) == leader)
            {
                throw FailoverErrors.OtherServerLeads(node.Name, Members.ElementAtOrDefault(0) ?? Servers[0]);
            }
        }

        // A member that the topology lacks cannot be asked. It runs if a survivor streams from it.
        var asking = () => Deployment.Patroni.GetStatusAsync(RunNodes.Observe(Servers[0]), cancellation);
        var (survivor, _) = await DrException.TryAsync(asking).ConfigureAwait(false);
        if (survivor is { ReplicationState: PatroniState.Streaming } && Members.SequenceEqual(Servers)
            && !new DcsMember(leader, null).IsIn(Deployment.Topology))
        {
            throw FailoverErrors.OtherServerLeads(leader, Members.ElementAtOrDefault(0) ?? Servers[0]);
        }
    }

    private async Task<bool> CommitAsync(string name, CancellationToken cancellation)
    {
        var node = RunNodes.Observe(name);
        if (!(await ServerState.ReadAsync(Deployment.Postgres, node, cancellation).ConfigureAwait(false)).IsWritable)
        {
            return false;
        }

        var write = Psql.Stored(User, Write) with { TimeLimit = TimeLimit };
        var written = await RunNodes.Change(name).RunAsync(write, cancellation).ConfigureAwait(false);
        _committed = $"{name} is the primary, committed at {written.Output.Trim()}";
        return true;
    }

    private async Task FailoverAsync(
        string node, string member, IProgress<OperationMessage>? messages, CancellationToken cancellation)
    {
        var text = $"Patroni does not promote {member} by itself. Requesting a failover to it.";
        messages?.Report(new OperationMessage(IsWarning: false, text));
        var patroni = await RunNodes.ChangePatroniAsync(node, cancellation).ConfigureAwait(false);
        await patroni.FailoverAsync(member, s_failoverLimit, cancellation).ConfigureAwait(false);
    }

    // Patroni promotes the holder of the lock without a look at its tags (patroni/ha.py, process_healthy_cluster).
    private Task<bool> GiveLockAsync(string member, CancellationToken cancellation)
    {
        var own = $"{DcsKeys.Folder(Deployment.Patroni.Settings)}/members/{member}";
        return Deployment.Etcd.WithAsync(
            Voter, etcd => EtcdKeys.CreateWithLeaseOfAsync(etcd, LeaderKey, member, own, cancellation), cancellation);
    }

    private sealed record Key(string? Value);
}
