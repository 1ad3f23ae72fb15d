using ZabbixDR.Engine.Deployment;
using ZabbixDR.Engine.Etcd.Members;
using ZabbixDR.Engine.Nodes;
using ZabbixDR.Engine.Observation;
using ZabbixDR.Engine.Patroni;
using ZabbixDR.Engine.Patroni.Promotion;
using ZabbixDR.Engine.Recovery.Steps.Etcd;
using ZabbixDR.Engine.Recovery.Steps.Etcd.Quorum;
using ZabbixDR.Engine.Recovery.Steps.Hosts;
using ZabbixDR.Engine.Recovery.Steps.Zabbix;
using ZabbixDR.Engine.Runs;
using ZabbixDR.Engine.Runs.Plans;
using ZabbixDR.Engine.Topology;

namespace ZabbixDR.Engine.Recovery.Failover;

/// <summary>
/// Plans the failover to the site that is left after the loss of another one. <see cref="Steps"/> has the procedure, in
/// order.
/// </summary>
public static class FailoverPlan
{
    /// <summary>
    /// Reads the state of the deployment and makes the plan. Refuses a failover that cannot succeed. Changes nothing.
    /// </summary>
    /// <param name="deployment">The deployment.</param>
    /// <param name="request">The user's request.</param>
    /// <param name="cancellation">Cancels the operation.</param>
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
        var site = SiteNames.Require(deployment.Topology, request.To);

        // All at the same time, since each waits for the nodes that are off.
        string[] known = [.. request.Fenced.Where(name => FencedNodes.IsKnown(deployment.Topology, name))];
        var fencing = FencedNodes.RequireOffAsync(deployment, known, cancellation);
        var reading = ReadDeployment.RunAsync(deployment, ReadDeployment.DefaultTimeLimit, cancellation);
        var looking = EtcdFound.ReadAsync(deployment, run, cancellation);
        await Task.WhenAll(fencing, reading, looking).ConfigureAwait(false);
        var off = await fencing.ConfigureAwait(false);
        var state = await reading.ConfigureAwait(false);
        var found = await looking.ConfigureAwait(false);

        var healthy = found.Endpoints.Where(QuorumRules.IsProvenBy).MinBy(one => one.Name, StringComparer.Ordinal);

        // A repair also takes the names of members that are not in the topology.
        FencedNodes.RequireKnown(deployment.Topology, healthy is null ? [] : request.Fenced);
        var left = RequireLeft(site, state, hasQuorum: healthy is not null);
        var candidate = RequirePromotable(site, FailoverCandidate.Among(state, left)!, request.Force);
        string[] lost = healthy is null ? [.. LostSites(site, state, found.Nodes)] : [];
        if (deployment.Topology.Hooks?.Fence is not null)
        {
            // The run verifies them once the hook has fenced them.
            off = [.. off.Union(deployment.Nodes.All.Where(node => lost.Contains(node.Definition.Site)))];
        }

        var unfenced = state.Servers.Where(one => !state.Answers(one.Name) && off.All(node => node.Name != one.Name));
        if (state.Patroni is { Paused: true } && unfenced.FirstOrDefault() is { } paused)
        {
            throw FailoverErrors.PausedServerNotFenced(site, paused.Name);
        }

        var repair = healthy is null
            ? await FindSurvivorAsync(deployment, request, lost, found, off, cancellation).ConfigureAwait(false)
            : null;
        var voter = healthy?.Name ?? repair!.Name;
        var areOthersOff = state.Servers.Except(left).All(server => off.Any(node => node.Name == server.Name));
        var servers = SurvivingServer.Of(deployment, state, left, candidate.Next);
        var facts = new FailoverFound(site, servers, voter, lost, off, areOthersOff, repair)
            .With(state, candidate, state.Servers.Where(server => state.Answers(server.Name)));
        var steps = Steps(deployment, run, facts with { IsForced = request.Force });
        var plan = NewPlan.Of(deployment, run, request, $"Fail over to site {site}", [.. steps]) with
        {
            Loses = candidate.Loss.Text,
            Observed =
            [
                new("etcd", healthy is null ? "no quorum" : "has a quorum"),
                new("servers left", string.Join(", ", left)),
                .. off.Select(node => new DrObservation(node.Name, "fenced; no node may reach it")),
            ],
        };
        return (plan, [.. Warnings(state, candidate, facts)]);
    }

    /// <summary>The procedure: all steps, in order.</summary>
    internal static IEnumerable<DrPlanStep> Steps(DeploymentSession deployment, string run, FailoverFound found)
    {
        var (hooks, postgres) = (deployment.Topology.Hooks, deployment.Topology.Postgres!);
        var leaderKey = $"{DcsKeys.Folder(deployment.Patroni.Settings)}/leader";
        var lostServers = found.Off.Where(node => node.Definition.Roles.Contains(NodeRole.Postgres)).ToList();
        var fenced = Fenced(deployment, found);
        IEnumerable<DrPlanStep?> steps =
        [
            // 1. Fence the lost site.
            .. found.Lost.Select(lost => RunHook.Fence(hooks, lost, run)),
            fenced.Count == 0 ? null : VerifyMembersFenced.Plan(fenced),

            // 2. Without a quorum, make the etcd member that is left the only one. The others return later, so that
            //    writes return soonest.
            .. found.Repair is null || lostServers.Count == 0
                ? []
                : found.Left.Select(server => CloseLostConnections.Plan(server.Node, lostServers)),
            .. found.Repair is { } repair ? KeepSurvivor(repair, run) : [],

            // 3. Let Patroni promote a server that is left.
            found.MayBlockCommits ? TurnPatroniModeOff.AcceptCommits(found.Left[0], found.Voter) : null,
            found.NamesLostStandbys ? TurnPatroniModeOff.ForgetStandbys(found.Left[0], found.Voter) : null,
            found.IsBarred ? TurnPatroniModeOff.AllowStandbys(found.Left[0], found.Voter) : null,
            found.IsPaused ? TurnPatroniModeOff.Resume(found.Left[0], found.Voter) : null,
            found.AreOthersOff ? FreeLeaderKey.Plan(found.Voter, leaderKey, found.Left) : null,
            PromoteSurvivor.Plan(found, leaderKey, postgres, run) with { PointOfNoReturn = true },

            // 4. Redirect the users, and wait for Zabbix, which follows the database by itself.
            RunHook.DnsUpdate(hooks, found.Site, run),
            deployment.Topology.NodesWith(NodeRole.ZabbixServer).Any() ? WaitForZabbix.Plan() : null,
            RunHook.Notify(hooks, found.Site, run),
        ];
        return steps.OfType<DrPlanStep>();
    }

    // The other members stay stopped. The survivor's data is copied, and it starts as a new cluster of one member.
    private static IEnumerable<DrPlanStep?> KeepSurvivor(QuorumToRepair repair, string run) =>
    [
        .. repair.FenceOthers(run),
        repair.FenceSurvivor(run),
        CopyMember.Plan(repair.Survivor, repair.Size),
        CopyMember.PlanWal(repair.Survivor),
        ForceNewCluster.Plan(repair.Survivor, repair.Limit) with { PointOfNoReturn = true },
        RemoveDropIn.Unflag(repair.Survivor, repair.Limit),
        WaitForEtcdVoters.Plan("etcd-alone", [repair.Name], repair.Revision, repair.Limit),
    ];

    // The repair also knows members that are not in the topology, and further addresses of the others.
    private static List<FencedMember> Fenced(DeploymentSession deployment, FailoverFound found)
    {
        var members = found.Repair?.Fenced ?? [];
        return [.. members.Concat(FencedNodes.Members(deployment, found.Off)).DistinctBy(member => member.Name)];
    }

    private static List<ServerReading> RequireLeft(string site, DeploymentState state, bool hasQuorum)
    {
        if (state.Etcd.SecondCluster.Count > 0)
        {
            throw FailoverErrors.EtcdSplit(site, state.Etcd.SecondCluster);
        }

        if (state.Writers.FirstOrDefault(server => server.Node.Site != site) is { } primary)
        {
            throw FailoverErrors.SiteNotLost(site, primary.Node);
        }

        var answering = state.Servers.Where(server => state.Answers(server.Name)).ToList();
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
            var other => throw FailoverErrors.SurvivorMayLackCommits(site, other.Reason, candidate.Loss.Text),
        };
    }

    private static IEnumerable<string> Warnings(DeploymentState state, FailoverCandidate candidate, FailoverFound found)
    {
        var next = candidate.Next;
        string?[] warnings =
        [
            .. found.Repair?.Warnings ?? [],
            .. found.Repair?.Others.Select(OldMembers.WarnOfLeftOut) ?? [],
            found.MayBlockCommits && state.Patroni?.SynchronousModeStrict is true
                ? "synchronous_mode_strict is on, and no standby is left. The run turns it off."
                : null,
            found.IsPaused ? "Patroni is paused. The run resumes it." : null,
            candidate.Forced is { Kind: ObstacleKind.Barred } bar
                ? $"{next} is promoted although {bar.Reason}. The next failover skips it again. {bar.Remedy}"
                : null,
            candidate.Obstacle is { Kind: ObstacleKind.NotRunning } down
                ? $"{next} cannot be promoted yet: {down.Reason}. The run waits for it. {down.Remedy}"
                : null,
            candidate.Unfit is { } unfit ? $"Zabbix cannot work on {next} as it is: {unfit}." : null,
        ];
        return warnings.OfType<string>();
    }

    private static IEnumerable<string> LostSites(string site, DeploymentState state, EtcdNodeFound[] found)
    {
        var answering = state.Servers.Where(server => state.Answers(server.Name)).Select(server => server.Node)
            .Concat(found.Where(member => member.Answers).Select(member => member.Node.Definition));
        return state.Topology.Sites.Select(one => one.Name).Except(answering.Select(node => node.Site).Append(site));
    }

    // The hook fences the lost sites, if there is one.
    private static Task<QuorumToRepair> FindSurvivorAsync(
        DeploymentSession deployment,
        FailoverRequest request,
        IEnumerable<string> lost,
        EtcdFound found,
        IReadOnlyList<INode> off,
        CancellationToken cancellation)
    {
        var hooked = deployment.Topology.Hooks?.Fence is null ? [] : lost;
        var others = deployment.Topology.Nodes.Where(node => !node.Roles.Contains(NodeRole.Etcd));
        var members = request.Fenced.Except(others.Select(node => node.Name), StringComparer.OrdinalIgnoreCase);
        return QuorumToRepair.FindAsync(deployment, found, null, [.. members, .. hooked], off, cancellation);
    }
}
