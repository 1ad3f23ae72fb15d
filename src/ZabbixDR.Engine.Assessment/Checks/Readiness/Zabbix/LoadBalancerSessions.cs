using ZabbixDR.Engine.Checks.Readiness.Configuration;

namespace ZabbixDR.Engine.Checks.Readiness.Zabbix;

/// <summary>The words of a node's HAProxy about health checks, and the node's services.</summary>
internal sealed record LoadBalancerFacts(IReadOnlyList<string> Words, AuxiliaryReading Companions);

/// <summary>
/// The load balancers run, and HAProxy closes the sessions to a server that is no longer the primary. By default it
/// keeps them, and Zabbix then waits on a dead connection, or writes through a pooler to a standby.
/// </summary>
internal sealed class LoadBalancerSessions : Check<IReadOnlyList<NodeAnswer<LoadBalancerFacts>>>
{
    private const string Expected = "on-marked-down shutdown-sessions";

    // It prints only these words, because the files may have passwords.
    private const string Script =
        """
        [ -d /etc/haproxy ] && systemctl is-active --quiet haproxy || exit 0
        sections='^[[:space:]]*(defaults|(listen|backend|frontend)[[:space:]]+[^[:space:]]+)'
        sed 's/#.*//' /etc/haproxy/*.cfg /etc/haproxy/*/*.cfg 2>/dev/null |
            grep -oE "$sections|[[:space:]]/(primary|master|leader|read-write)\\b|shutdown-sessions" || true
        """;

    public override string Id => "zabbix.load-balancer";

    public override string Title => "The load balancers are running, and close their sessions to a former primary";

    public override string Tries =>
        "Asks each node whether HAProxy, keepalived and vip-manager are running, if they are enabled there or in "
        + "its archive. Reads /etc/haproxy where HAProxy runs. A load balancer outside the topology is not read.";

    public override string? NotApplicable(DrTopology topology) =>
        Sections.MissingPatroni(topology) ?? Sections.OnlyObserves(topology);

    public override StateParts Parts => StateParts.None;

    public override IEnumerable<DrCheck> Evaluate(
        DeploymentState state, IReadOnlyList<NodeAnswer<LoadBalancerFacts>> facts, CheckThresholds limits) =>
        facts.SelectMany(answer => answer.Value is var (words, companions)
                ? OfServices(answer.Node, companions).Concat(Of(answer.Node, words))
                : [answer.Unknown(Expected)])
            .DefaultIfEmpty(Verdict.Skipped(
                null, $"no node runs an HAProxy for the primary; one on another host needs {Expected}"));

    protected override async Task<IReadOnlyList<NodeAnswer<LoadBalancerFacts>>> ReadAsync(
        CheckContext context, DeploymentState state, CancellationToken cancellation)
    {
        var command = new ObservingCommand("sh", "-c", Script)
        {
            IsQuick = true,
            User = "root",
            Title = "a script that reads HAProxy's health checks",
        };
        return await context.ReadEachAsync(context.Deployment.Nodes.All, AskAsync, cancellation).ConfigureAwait(false);

        async Task<LoadBalancerFacts> AskAsync(INode node, CancellationToken stop) => new(
            (await node.RunAsync(command, stop).ConfigureAwait(false)).Lines,
            await AuxiliaryReading.ReadSharedAsync(context.Deployment, node, stop).ConfigureAwait(false));
    }

    private static IEnumerable<DrCheck> OfServices(string node, AuxiliaryReading found) =>
    [
        .. found.Lost.Concat(found.LostWithoutArchive).Where(AuxiliaryReading.IsLoadBalancer).Select(unit =>
            Verdict.Fail(
                node,
                "running",
                "lost",
                $"{unit} is not enabled or not configured, although an archive had it",
                ConfigurationCurrent.RemedyForLostServices(node, found))),
        .. found.Down.Where(service => AuxiliaryReading.IsLoadBalancer(service.Unit)).Select(service =>
            Verdict.Fail(
                node,
                "running",
                service.ActiveState,
                $"{service.Unit} is enabled, but is stopped or keeps failing",
                $"On {node}, find the cause with journalctl -u {service.Unit}, and start it.")),
    ];

    private static IEnumerable<DrCheck> Of(string node, IReadOnlyList<string> words)
    {
        var (section, checking, closing) = ("", new HashSet<string>(), new HashSet<string>());
        foreach (var word in words.Select(word => word.Trim()))
        {
            if (word.StartsWith('/'))
            {
                checking.Add(section);
            }
            else if (word == "shutdown-sessions")
            {
                closing.Add(section);
            }
            else
            {
                section = word;
            }
        }

        return checking.Select(name => closing.Contains(name) || closing.Contains("defaults")
            ? Verdict.Pass(node, Expected, $"{name} has {Expected}")
            : Verdict.Warn(
                node,
                Expected,
                "absent",
                $"HAProxy's {name} keeps its sessions to a former primary, so Zabbix may hang after a failover",
                $"Add {Expected} to its default-server, and reload HAProxy."))
            .Select(result => result with { Verifies = new(CapabilityKind.LoadBalancing) });
    }
}
