using ZabbixDR.Engine.Nodes;
using ZabbixDR.Engine.Observation;

namespace ZabbixDR.Engine.Checks.Readiness;

/// <summary>
/// HAProxy closes the sessions to a server that is no longer the primary. By default it keeps them, and Zabbix then
/// waits on a dead connection, or writes through a pooler to a standby.
/// </summary>
internal sealed class LoadBalancerSessions : Check<IReadOnlyList<NodeAnswer<IReadOnlyList<string>>>>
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

    public override string Title => "HAProxy closes its sessions to a former primary";

    public override string Tries =>
        "Reads /etc/haproxy on each node where HAProxy runs. A load balancer outside the topology is not read.";

    public override string? NotApplicable(DrTopology topology) =>
        Sections.MissingPatroni(topology) ?? Sections.OnlyObserves(topology);

    public override StateParts Parts => StateParts.None;

    public override IEnumerable<DrCheck> Evaluate(
        DeploymentState state, IReadOnlyList<NodeAnswer<IReadOnlyList<string>>> facts, CheckThresholds limits) =>
        facts.SelectMany(answer => answer.Value is { } words ? Of(answer.Node, words) : [answer.Unknown(Expected)])
            .DefaultIfEmpty(Verdict.Skipped(
                null, $"no node runs an HAProxy for the primary; one on another host needs {Expected}"));

    protected override Task<IReadOnlyList<NodeAnswer<IReadOnlyList<string>>>> ReadAsync(
        CheckContext context, DeploymentState state, CancellationToken cancellation)
    {
        var command = new ObservingCommand("sh", "-c", Script)
        {
            User = "root",
            Title = "a script that reads HAProxy's health checks",
        };
        return context.ReadEachAsync(context.Deployment.Nodes.All, AskAsync, cancellation);

        async Task<IReadOnlyList<string>> AskAsync(INode node, CancellationToken stop) =>
            (await node.RunAsync(command, stop).ConfigureAwait(false)).Lines;
    }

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
                $"Add {Expected} to its default-server, and reload HAProxy."));
    }
}
