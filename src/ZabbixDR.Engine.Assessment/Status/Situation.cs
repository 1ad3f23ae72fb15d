using ZabbixDR.Engine.Checks;
using ZabbixDR.Engine.Patroni.Promotion;

namespace ZabbixDR.Engine.Status;

/// <summary>What the rules of <see cref="ScenarioRules"/> ask about a state.</summary>
internal class Situation
{
    // How much longer than Patroni's own times a failover may take: fencing, promotion, a busy machine.
    private static readonly TimeSpan s_grace = TimeSpan.FromSeconds(15);

    public Situation(DeploymentState state)
    {
        State = state;
        Silent = [.. state.Nodes.Where(node => !state.Answers(node.Name))];
        var alive = state.Nodes.Except(Silent).Select(node => node.Site);
        LostSites = [.. Silent.Select(node => node.Site).Except(alive).Order(StringComparer.Ordinal)];
        Servers =
        [
            .. state.Servers.Where(server => state.Has(server.Name, NodeRole.Postgres))
                .Where(one => one.Facts.Value is not null
                    || state.Leftovers.BlockOn(one.Name, NodeRole.Postgres) is null),
        ];
        var leaderless = state.Readings.Etcd.Except(state.Etcd.LeftOut).Where(one => one.Endpoint.HasLeader is false);
        var apart = leaderless.Select(one => one.Endpoint.Site)
            .Except(state.Etcd.Healthy.Select(node => state.Node(node).Site));
        CutOffSite = state.Etcd.HasQuorum is true && apart.ToList() is [var site] ? site : null;
        List<ServerReading> left = [.. Servers.Where(one => one != state.Primary && one.Node.Site != CutOffSite)];
        Candidate = FailoverCandidate.Among(state, left);

        // A server that has every commit is started before a loss is accepted.
        if (Candidate is { Loss.IsPossible: not false })
        {
            Candidate = left.Select(server => FailoverCandidate.Of(state, server, left)).FirstOrDefault(
                one => one is { Loss.IsPossible: false, Obstacle.Kind: ObstacleKind.NotRunning }) ?? Candidate;
        }
    }

    public DeploymentState State { get; }

    public LayoutAdvice Wording => LayoutAdvice.Of(State.Topology);

    /// <summary>The nodes that do not answer in any way.</summary>
    public IReadOnlyList<NodeReading> Silent { get; }

    /// <summary>The sites of which no node answers.</summary>
    public IReadOnlyList<string> LostSites { get; }

    /// <summary>The site whose members of etcd answer this machine, and do not reach the majority.</summary>
    public string? CutOffSite { get; }

    /// <summary>The PostgreSQL servers whose hosts answer, and are neither new nor blocked.</summary>
    public IReadOnlyList<ServerReading> Servers { get; }

    /// <summary>The server that would follow the primary; null if there is none.</summary>
    public FailoverCandidate? Candidate { get; }

    /// <summary>The hosts that lack their data or their configuration.</summary>
    public IReadOnlyList<NodeReading> Bare =>
        [.. State.Nodes.Where(node => node.IsBare || State.Zabbix.IsUnconfigured(node.Name))];

    /// <summary>Their names. Where a host still has the data of one service, the other one is named.</summary>
    public string BareNames => string.Join(", ", Bare.Select(
        node => DescribeStatus.BareServices(State, node.Name) is { } services ? $"{node} ({services})" : $"{node}"));

    /// <summary>
    /// About the last moment at which the database took writes: the servers of Zabbix write there every 5 s. If no
    /// database can be read, the last moment at which a member of Patroni saw etcd.
    /// </summary>
    public DateTimeOffset? LastWrite => LastReport(_ => true) ?? State.Servers.Max(DcsLastSeen);

    /// <summary>The age of <see cref="LastWrite"/> when its answer came.</summary>
    public TimeSpan? WriteAge => ReportAge(_ => true) ?? State.Servers.Min(DcsAge);

    /// <summary>About when the lost nodes were last alive.</summary>
    public DateTimeOffset? LastLifeOfSilent => LastReport(IsSilent);

    /// <summary>When Patroni should have promoted a standby by itself; null if no write is known.</summary>
    public DateTimeOffset? FailoverDue =>
        State.At - ReportAge(_ => true) + s_grace + PromotionRules.TimeToRace(
            State.Patroni?.Ttl ?? TimeSpan.FromSeconds(30),
            State.Patroni?.LoopWait ?? TimeSpan.FromSeconds(10),
            State.Keys);

    /// <summary>Whether a server whose Patroni does not answer still has the leader lock.</summary>
    public bool IsLeaderSilent =>
        State.Servers.Any(server => server.Patroni.Status is null && State.MemberName(server) == State.Keys?.Leader);

    /// <summary>The PostgreSQL nodes that do not answer. They may have newer data, or accept writes.</summary>
    public IReadOnlyList<NodeReading> SilentServers =>
        [.. Silent.Where(node => node.Node.Roles.Contains(NodeRole.Postgres))];

    /// <summary>The value of -Fenced that names the silent nodes.</summary>
    public IEnumerable<string> Fenced =>
        Silent.Select(node => LostSites.Contains(node.Site) ? node.Site : node.Name).Distinct();

    /// <summary>What a repair of etcd loses: Patroni then chooses among the servers that answer.</summary>
    public string LossOfRepair => State.Primary is null && Candidate is { } next
        && State.Servers.Any(server => State.MemberOf(server) is not { } member || !PromotionRules.IsInRace(member))
            ? next.Loss.Text
            : "nothing: the data is in PostgreSQL";

    /// <summary>What is lost while the server that has written last is suspended.</summary>
    public virtual string LossWhileHanging => "nothing if it continues before Patroni promotes another server";

    /// <summary>Reads what this layout's rules need beyond the state.</summary>
    public virtual Task ExamineAsync(DeploymentSession deployment, Deadline deadline) => Task.CompletedTask;

    /// <summary>A scenario with the evidence of this state.</summary>
    public ScenarioDraft Scenario(string title, string alone, string loses) => new(title, alone, loses, Evidence());

    /// <summary>The scenario for a late answer. A busy host or a slow link is as likely as a fault.</summary>
    public ScenarioDraft Late(string what, DrException late, string unknown = "it works") =>
        Scenario(
            $"The answer from {what} is late, so it is not known whether {unknown}", IfYouWait.Unknown, LossNow()) with
        {
            Cause = late.Finding,
            Decision = late.Remedy,
            Next = NextCommand.AskAgain,
        };

    /// <summary>
    /// How long a server's Patroni had not seen etcd when it answered. A time in the future is from before its clock
    /// was set back, and must not look recent.
    /// </summary>
    public TimeSpan? DcsAge(ServerReading server) =>
        ((server.Patroni.At ?? State.At) - DcsLastSeen(server))?.Duration();

    /// <summary>What the loss of the primary would cost now.</summary>
    public virtual string LossNow()
    {
        if (Candidate is { Loss: var loss } && State.IsFollowing(Candidate.Next))
        {
            return loss.IsPossible is false ? loss.Text : $"if {State.Primary} is lost, {loss.Text}";
        }

        var archiver = State.Primary?.Facts.Value?.Archiver;
        var since = archiver is { IsFailing: false, LastArchivedTime: { } last }
            ? $" of the last {Ages.Text(archiver.ObservedAt - last)}"
            : " since the last archived WAL";
        return $"the data{since} if {State.Primary} is lost: no standby is replicating";
    }

    /// <summary>What is lost while Patroni tries to start a server. It may promote another one instead.</summary>
    public string LossUnlessItStarts(ServerReading server) => Candidate switch
    {
        { Loss.IsPossible: false } => "nothing",
        { } next when next.Next != server =>
            $"nothing if {server} starts. If {next.Next} is promoted, {next.Loss.Text}",
        { } next => next.Loss.Text,
        null => "not known",
    };

    /// <summary>The lines about the nodes that do not answer.</summary>
    protected virtual IEnumerable<string> SilenceEvidence() =>
        State.Nodes.GroupBy(node => node.Site).OrderBy(site => site.Key, StringComparer.Ordinal)
            .Select(site => (site.Key, All: site.Count(), Silent: site.Where(Silent.Contains).ToList()))
            .Where(site => site.Silent.Count > 0)
            .Select(site => $"site {site.Key}: {site.Silent.Count} of {site.All} nodes do not answer"
                + (site.Silent.Count == site.All ? "" : $" ({string.Join(", ", site.Silent)})"));

    // In the order in which an administrator asks.
    private string[] Evidence()
    {
        IEnumerable<string?> lines =
        [
            .. LostJumpHost.Describe(State),
            .. SilenceEvidence(),
            Bare.Count == 0 ? null : $"without data or configuration: {BareNames}",
            .. State.Leftovers.Blocks.Select(block => $"{block}"),
            State.Readings.Etcd.Count == 0 ? null : EtcdEvidence(),
            .. Servers.Select(one => $"{one}: {DescribeStatus.ServicesOf(State, one.Name) ?? "not known"}"),
            .. State.Zabbix.Reports.Where(server => !IsSilent(server))
                .Select(server => $"{(server.Name.Length > 0 ? server.Name : "Zabbix")}: {ServiceText.Of(server)}"),
            State is { Zabbix.Source: null, Primary: not null }
                ? "Zabbix: not known, its tables could not be read (see Get-DrStatus)"
                : null,
        ];
        return [.. lines.OfType<string>()];
    }

    private string EtcdEvidence()
    {
        var (etcd, all) = (State.Etcd, State.Readings.Etcd);
        var members = etcd.HasQuorum is true
            ? etcd.Healthy
            : [.. all.Where(one => one.Endpoint.State != EtcdEndpointState.Unreachable).Select(one => one.Name)];
        var quorum = etcd.HasQuorum switch { true => "quorum", false => "no quorum", null => "quorum not known" };
        var names = members.Count == 0 || members.Count == all.Count ? "" : $" ({string.Join(", ", members)})";
        var second = etcd.SecondCluster is [_, ..] others ? $"; a second cluster: {string.Join(", ", others)}" : "";
        return $"etcd: {quorum}, {members.Count} of {etcd.Voters ?? all.Count} members{names}{second}";
    }

    // By the clock of this machine.
    private DateTimeOffset? DcsLastSeen(ServerReading server) =>
        State.MemberOf(server)?.DcsLastSeen - (State.SkewOf(server.Name) ?? TimeSpan.Zero);

    private bool IsSilent(ZabbixHaNode server) => Silent.Any(node => node.Name == State.Zabbix.NodeOf(server));

    private DateTimeOffset? LastReport(Func<ZabbixHaNode, bool> isMeant) =>
        (State.Zabbix.Source?.HaNodesAt ?? State.At) - ReportAge(isMeant);

    private TimeSpan? ReportAge(Func<ZabbixHaNode, bool> isMeant) =>
        State.Zabbix.Reports.Where(isMeant).Min(State.Zabbix.AgeOf);
}
