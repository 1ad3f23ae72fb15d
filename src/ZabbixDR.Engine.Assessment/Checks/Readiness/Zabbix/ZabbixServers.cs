namespace ZabbixDR.Engine.Checks.Readiness.Zabbix;

/// <summary>One Zabbix server is active. If there are several, another one is a standby.</summary>
internal sealed class ZabbixServers : StateCheck
{
    private const string Remedy = "Run Get-DrScenario before you start zabbix-server: it shows the cause, and whether "
        + "a start would upgrade the database. Get-ZabbixHaNode shows each node.";

    public override string Id => "zabbix.servers";

    public override string Title => "One Zabbix server is active, and with HA another one is a standby";

    public override string Tries => "Reads from Zabbix's database when each Zabbix server last wrote its heartbeat.";

    public override string? NotApplicable(DrTopology topology) => Sections.MissingPostgres(topology)
        ?? (topology.NodesWith(NodeRole.ZabbixServer).Any()
            ? null
            : "no node in the topology file has the role zabbix-server");

    public override StateParts Parts => StateParts.Zabbix | StateParts.Nodes;

    public override IEnumerable<DrCheck> Evaluate(DeploymentState state, CheckThresholds limits) =>
        state.Zabbix.Source is null
            ? state.Servers.Select(one => Verdict.Unknown(one.HaNodes.Unknown!) with { Node = one.Name })
            : [UnlessBlocked(state, Evaluate(state.Readings.Zabbix.Count, state.Zabbix.Reports))];

    /// <summary>The result.</summary>
    /// <param name="servers">The number of Zabbix servers in the topology.</param>
    /// <param name="nodes">The nodes in Zabbix' database.</param>
    internal static DrCheck Evaluate(int servers, IReadOnlyList<ZabbixHaNode> nodes)
    {
        var expected = servers > 1 ? "1 active, at least 1 standby" : "1 active";
        var actual = nodes.Count == 0 ? "none" : string.Join(", ", nodes.Select(Describe));
        var fresh = nodes.Where(node => !ZabbixRules.IsDown(node)).ToList();
        if (!fresh.Exists(node => node.Status == ZabbixHaStatus.Active))
        {
            return Verdict.Fail(null, expected, actual, "no Zabbix server is active", Remedy);
        }

        return servers == 1 || fresh.Exists(node => node.Status == ZabbixHaStatus.Standby)
            ? Verdict.Pass(null, expected, actual)
            : Verdict.Fail(null, expected, actual, "no standby can take over from the active Zabbix server", Remedy);
    }

    private static DrCheck UnlessBlocked(DeploymentState state, DrCheck result) =>
        result.Status == CheckStatus.Fail
        && state.Nodes.FirstOrDefault(one => one.Service(NodeRole.ZabbixServer) is { IsBlocked: true }) is { } node
            ? result with
            {
                Remediation = $"A recovery has blocked Zabbix on {node}: Get-DrScenario shows the next command.",
            }
            : result;

    private static string Describe(ZabbixHaNode node)
    {
        var name = node.Name.Length == 0 ? "server" : node.Name;
        return $"{name} {node.Status}, last report {Ages.Text(node.Age)} ago";
    }
}
