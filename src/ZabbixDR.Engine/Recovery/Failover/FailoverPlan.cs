using ZabbixDR.Engine.Observation;
using ZabbixDR.Engine.Observation.Drift;
using ZabbixDR.Engine.Patroni;
using ZabbixDR.Engine.Patroni.Promotion;
using ZabbixDR.Engine.Recovery.Steps.Etcd.Quorum;
using ZabbixDR.Engine.Recovery.Steps.Hooks;
using ZabbixDR.Engine.Recovery.Steps.Hosts;
using ZabbixDR.Engine.Recovery.Steps.Postgres;
using ZabbixDR.Engine.Recovery.Steps.Zabbix;
using ZabbixDR.Engine.Runs.Plans;

namespace ZabbixDR.Engine.Recovery.Failover;

/// <summary>
/// Plans the failover to the site that is left after the loss of another one. <see cref="Steps"/> has the procedure, in
/// order.
/// </summary>
public static class FailoverPlan
{
    internal const StateParts Parts = StateParts.Etcd | StateParts.Zabbix;
    private const string SaveLostCommits = "The lost site may have commits that this one lacks. If it comes back, copy "
        + "its PostgreSQL data directory before Patroni starts there: the rewind discards them.";

    private const string KeepFenced =
        "keep the fence, and let nobody work there, until you follow \"The site comes back\" in site-lost.md.";

    /// <summary>
    /// Reads the state of the deployment and makes the plan. Refuses a failover that cannot succeed. Changes nothing.
    /// </summary>
    /// <param name="request">The user's request.</param>
    /// <returns>The plan, and the warnings for the user.</returns>
    /// <exception cref="DrException">
    /// <c>SiteUnknown</c>, <c>SiteHasNoServer</c>, <c>SiteNotLost</c>, <c>SiteStillAnswers</c>,
    /// <c>SurvivorMayLackCommits</c>, <c>SurvivorBarred</c>, <c>SurvivorUnfit</c>, <c>EtcdSplit</c>,
    /// <c>PausedServerNotFenced</c>, <c>FencedUnknown</c>, <c>FencedNodeAnswers</c>, and those of
    /// <see cref="QuorumToRepair"/> if etcd has no quorum.
    /// </exception>
    public static Task<(DrPlan Plan, IReadOnlyList<string> Warnings)> MakeAsync(
        DeploymentSession deployment, FailoverRequest request, CancellationToken cancellation) =>
        MakeAsync(deployment, request, RunIdentity.NewId(Clock.Now), cancellation);

    /// <summary>Makes the plan for a given run id.</summary>
    internal static async Task<(DrPlan Plan, IReadOnlyList<string> Warnings)> MakeAsync(
        DeploymentSession deployment, FailoverRequest request, string run, CancellationToken cancellation)
    {
        SiteNames.Require(deployment.Topology, request.To);
        _ = deployment.Etcd;

        // All at the same time, since each waits for the nodes that are off.
        string[] known = [.. request.Fenced.Where(name => FencedNodes.IsKnown(deployment.Topology, name))];
        var fencing = FencedNodes.RequireOffAsync(deployment, known, cancellation);
        var reading = ReadDeployment.WithWalEndsAsync(deployment, Parts, cancellation);
        var finding = EtcdHost.ReadAllAsync(deployment, run, cancellation);
        await Task.WhenAll(fencing, reading, finding).ConfigureAwait(false);
        var (state, hosts) = (await reading.ConfigureAwait(false), await finding.ConfigureAwait(false));
        var facts = new FailoverFacts(await fencing.ConfigureAwait(false), new QuorumFacts(hosts));
        if (state.Etcd.HasQuorum is not true)
        {
            var (_, _, lost, off) = Decide(deployment, state, facts, request);
            var choice = RepairRequest(state.Topology, request, lost);
            var quorum = await QuorumFacts.ReadAsync(deployment, state, hosts, choice, off, cancellation)
                .ConfigureAwait(false);
            facts = facts with { Quorum = quorum };
        }

        var draft = Draft(deployment, state, facts, request, run);
        return (draft.ToPlan(deployment, run, request), draft.Warnings);
    }

    /// <summary>Refuses a failover that cannot succeed, or lists its steps.</summary>
    internal static PlanDraft Draft(
        DeploymentSession deployment, DeploymentState state, FailoverFacts facts, FailoverRequest request, string run)
    {
        var (left, candidate, lost, off) = Decide(deployment, state, facts, request);
        var site = candidate.Next.Node.Site;
        var repair = state.Etcd.HasQuorum is true
            ? null
            : QuorumToRepair.Of(state, facts.Quorum, RepairRequest(state.Topology, request, lost));
        var voter = repair?.Name ?? state.Etcd.Own.OrderBy(member => member.Endpoint.IsLearner is true).First().Name;
        var areOthersOff = state.Servers.Except(left).All(server => off.Any(node => node.Name == server.Name));
        var servers = SurvivingServer.Of(deployment, state, left, candidate.Next);
        var failover = new SiteFailover(site, servers, voter, lost, off, areOthersOff, repair)
            .With(state, candidate, state.Servers.Where(server => state.Answers(server.Name)));
        var steps = Steps(deployment, run, failover with { IsForced = request.Force });
        return new PlanDraft($"Fail over to site {site}", [.. steps])
        {
            Loses = failover.MayHaveLostCommits && candidate.Loss.Difference is null
                ? $"unknown: {candidate.Next} may lack the last commits, because replication was asynchronous"
                : candidate.Loss.Text,
            Observed =
            [
                new("etcd", repair is null ? "has a quorum" : "no quorum"),
                new("servers left", string.Join(", ", left)),
                .. off.Select(node => new DrObservation(node.Name, "fenced; no node may reach it")),
            ],
            Warnings = [.. Warnings(state, candidate, failover)],
            ToDo =
            [
                .. NameList.ByText(off.Select(node => ((string?)node.Name, KeepFenced))),
                .. failover is { HasEveryCommit: false, Repair: not null } ? [SaveLostCommits] : Array.Empty<string>(),
                .. OldMembers.ToBringBack(repair?.Others ?? []),
                .. repair?.ToDo ?? [],
            ],
        };
    }

    /// <summary>The procedure: all steps, in order.</summary>
    internal static IEnumerable<DrPlanStep> Steps(DeploymentSession deployment, string run, SiteFailover failover)
    {
        var (hooks, postgres) = (deployment.Topology.Hooks, deployment.Topology.Postgres!);
        var leaderKey = $"{DcsKeys.Folder(deployment.Patroni.Settings)}/leader";
        var lostServers = failover.Off.Where(node => node.Definition.Roles.Contains(NodeRole.Postgres)).ToList();
        var fenced = Fenced(deployment, failover);
        IEnumerable<DrPlanStep?> steps =
        [
            // 1. Fence the lost site.
            .. failover.Lost.Select(lost => RunHook.Fence(hooks, lost, run)),
            fenced.Count == 0 ? null : VerifyMembersFenced.Plan(fenced),

            // 2. Without a quorum, make the etcd member that is left the only one. The others return later, so that
            //    writes return soonest.
            .. failover.Repair is null || lostServers.Count == 0
                ? []
                : failover.Left.Select(server => CloseLostConnections.Plan(server.Node, lostServers)),
            .. failover.Repair?.FenceOthers(run) ?? [],
            .. failover.Repair?.KeepSurvivor(run) ?? [],

            // 3. Let Patroni promote a server that is left.
            failover.MayBlockCommits ? TurnPatroniModeOff.AcceptCommits(failover.Left[0], failover.Voter) : null,
            failover.NamesLostStandbys ? TurnPatroniModeOff.ForgetStandbys(failover.Left[0], failover.Voter) : null,
            failover is { NamesLostStandbys: true, NamesStandbysForPrimary: true }
                ? TurnPatroniModeOff.ForgetStandbysOfPrimary(failover.Left[0], failover.Voter)
                : null,
            failover.IsBarred ? TurnPatroniModeOff.AllowStandbys(failover.Left[0], failover.Voter) : null,
            failover.IsPaused ? TurnPatroniModeOff.Resume(failover.Left[0], failover.Voter) : null,
            failover.AreOthersOff ? FreeLeaderKey.Plan(failover.Voter, leaderKey, failover.Left) : null,
            PromoteSurvivor.Plan(failover, leaderKey, postgres, run) with { PointOfNoReturn = true },

            // 4. Redirect the users, and wait for Zabbix, which follows the database by itself.
            RunHook.DnsUpdate(hooks, failover.Site, run),
            deployment.Topology.NodesWith(NodeRole.ZabbixServer).Any() ? WaitForZabbix.Plan() : null,
            RunHook.Notify(hooks, failover.Site, run),
            .. RecordHistory.Plan(
                deployment, [failover.Left[0].Node], failover.Left.Select(server => server.Node), failover.Lost),

            // 5. Tell if the fence has not held. A refusal before the promotion would not stop Patroni.
            fenced.Count == 0 ? null : VerifyMembersFenced.PlanFinal(fenced),
        ];
        return steps.OfType<DrPlanStep>();
    }

    // The refusals that come before those of the quorum's repair, which needs the lost sites and the fenced nodes.
    private static (List<ServerReading> Left, FailoverCandidate Next, string[] Lost, IReadOnlyList<INode> Off) Decide(
        DeploymentSession deployment, DeploymentState state, FailoverFacts facts, FailoverRequest request)
    {
        var (site, hasQuorum) = (SiteNames.Require(state.Topology, request.To), state.Etcd.HasQuorum is true);

        // A repair also takes the names of members that are not in the topology.
        FencedNodes.RequireKnown(state.Topology, hasQuorum ? request.Fenced : []);
        state.RequireEtcdCredentials();

        // Patroni may promote a member of which the plan knows neither the site nor whether it is fenced.
        state.Drift.Require(new(state.Writers.Count == 0 ? Agreement.Successors : Agreement.Leader));
        var left = RequireLeft(site, state, hasQuorum);
        var candidate = RequirePromotable(site, FailoverCandidate.Among(state, left)!, request.Force);
        string[] lost = hasQuorum ? [] : [.. LostSites(site, state, facts.Quorum.Hosts)];

        // The run verifies them once the hook has fenced them.
        var hooked = state.Topology.Hooks?.Fence is null ? [] : lost;
        var off = facts.Off.Union(deployment.Nodes.All.Where(node => hooked.Contains(node.Definition.Site))).ToList();
        var unfenced = state.Servers.Where(one => !state.Answers(one.Name) && off.All(node => node.Name != one.Name));
        return state.Patroni is { Paused: true } && unfenced.FirstOrDefault() is { } paused
            ? throw FailoverErrors.PausedServerNotFenced(site, paused.Name)
            : (left, candidate, lost, off);
    }

    // The repair also knows members that are not in the topology, and further addresses of the others.
    private static List<FencedMember> Fenced(DeploymentSession deployment, SiteFailover failover)
    {
        var members = failover.Repair?.Fenced ?? [];
        return [.. members.Concat(FencedNodes.Members(deployment, failover.Off)).DistinctBy(member => member.Name)];
    }

    private static List<ServerReading> RequireLeft(string site, DeploymentState state, bool hasQuorum)
    {
        state.RequireOneEtcdCluster(FailoverErrors.Tried(site));
        if (state.Writers.FirstOrDefault(server => server.Node.Site != site) is { } primary)
        {
            throw FailoverErrors.SiteNotLost(site, primary.Node);
        }

        var answering = state.Servers.Where(server => state.Answers(server.Name)).ToList();
        var hidden = answering.Where(server => state.Keys is null || state.Keys.Leader == state.MemberName(server))
            .Select(server => state.Node(server.Name)).FirstOrDefault(node => node.DeadJumpHost is not null);
        if (hidden is not null)
        {
            throw FailoverErrors.PrimaryBehindJumpHost(site, hidden.Name, hidden.Reason!);
        }

        if (!hasQuorum && answering.Find(server => server.Node.Site != site) is { } other)
        {
            throw FailoverErrors.SiteStillAnswers(site, other.Node);
        }

        var reasons = state.Servers.Where(server => server.Node.Site == site)
            .Select(server => state.Node(server.Name).Reason ?? server.Name);
        var left = answering.FindAll(server => server.Node.Site == site);
        return left.Count > 0 ? left : throw FailoverErrors.SiteHasNoServer(site, reasons);
    }

    /// <summary>Refuses a successor that Patroni cannot promote, or only with -Force.</summary>
    internal static FailoverCandidate RequirePromotable(string site, FailoverCandidate candidate, bool force)
    {
        if (candidate.Obstacle is { Kind: ObstacleKind.Faulty } fault)
        {
            throw FailoverErrors.SurvivorUnfit(site, candidate.Next.Name, fault);
        }

        return candidate.Forced switch
        {
            _ when force => candidate,
            null => candidate,
            { Kind: ObstacleKind.Barred } bar => throw FailoverErrors.SurvivorBarred(site, candidate, bar),
            var other => throw FailoverErrors.SurvivorMayLackCommits(site, other.Reason, candidate.Loss.InSentence),
        };
    }

    private static IEnumerable<string> Warnings(
        DeploymentState state, FailoverCandidate candidate, SiteFailover failover)
    {
        var next = candidate.Next;
        string?[] warnings =
        [
            .. failover.Repair?.Warnings ?? [],
            failover.MayBlockCommits && state.Patroni?.SynchronousModeStrict is true
                ? "synchronous_mode_strict is on, and no standby is left. The run turns it off."
                : null,
            failover.IsPaused ? "Patroni is paused. The run resumes it." : null,
            candidate.Forced is { Kind: ObstacleKind.Barred } bar
                ? $"{next} is promoted although {bar.Reason}. The next failover skips it again. {bar.Remedy}"
                : null,
            candidate.Obstacle is { Kind: ObstacleKind.NotRunning } down
                ? $"{next} cannot be promoted yet: {down.Reason}. The run waits for it. {down.Remedy}"
                : null,
            candidate.Unfit is { } unfit ? $"Zabbix cannot work on {next} in its current state: {unfit}." : null,
        ];
        return warnings.OfType<string>();
    }

    private static IEnumerable<string> LostSites(string site, DeploymentState state, IEnumerable<EtcdHost> hosts)
    {
        var answering = state.Servers.Where(server => state.Answers(server.Name)).Select(server => server.Node)
            .Concat(hosts.Where(member => member.Answers).Select(member => member.Node.Definition));
        return state.Topology.Sites.Select(one => one.Name).Except(answering.Select(node => node.Site).Append(site));
    }

    // The hook fences the lost sites, if there is one.
    private static QuorumRequest RepairRequest(DrTopology topology, FailoverRequest request, string[] lost)
    {
        var hooked = topology.Hooks?.Fence is null ? [] : lost;
        var others = topology.Nodes.Where(node => !node.Roles.Contains(NodeRole.Etcd));
        var members = request.Fenced.Except(others.Select(node => node.Name), StringComparer.OrdinalIgnoreCase);
        return new QuorumRequest(null, [.. members, .. hooked]);
    }
}
