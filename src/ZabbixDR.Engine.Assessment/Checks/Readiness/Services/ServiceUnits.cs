using ZabbixDR.Engine.Checks.Trials;
using ZabbixDR.Engine.Nodes.Files;
using ZabbixDR.Engine.Nodes.Units;
using ZabbixDR.Engine.PgBackRest;

namespace ZabbixDR.Engine.Checks.Readiness.Services;

/// <summary>A unit with systemd's LoadState and UnitFileState.</summary>
internal sealed record UnitEnablement(string Unit, string LoadState, string FileState)
{
    /// <summary>The restart policy of a Zabbix server in an HA cluster; null for other units.</summary>
    public string? HaRestart { get; init; }

    /// <summary>The word in start.conf of a PostgreSQL instance on Debian; null for other units.</summary>
    public string? StartMode { get; init; }
}

/// <summary>Each service comes back after a reboot.</summary>
internal sealed class ServiceUnits : Check<NodeFact<UnitEnablement[]>[]>
{
    private const string BeforeZabbix =
        "Make sure that service.programs passes first: a newer Zabbix upgrades the database when it starts. ";

    private const string Expected = "enabled";

    // At boot, this unit starts each Debian instance whose start.conf says auto (postgresql-generator).
    private const string DebianParent = "postgresql.service";

    public override string Id => "service.enabled";

    public override string Title => "Each service starts after a reboot";

    public override string Tries => "Asks systemd on each node whether the units of Patroni, etcd, PgBouncer, "
        + "pgBackRest's TLS server and the Zabbix server can be loaded, and are enabled. "
        + "With several Zabbix servers, reads their restart policy.";

    public override StateParts Parts => StateParts.Nodes;

    public override IEnumerable<DrCheck> Evaluate(
        DeploymentState state, NodeFact<UnitEnablement[]>[] facts, CheckThresholds limits) => facts
        .SelectMany(one => one.Evaluate(units => units.Select(unit => EvaluateUnit(one.Node, unit))))
        .DefaultIfEmpty(Verdict.Skipped(null, "the topology file has no service"));

    protected override Task<NodeFact<UnitEnablement[]>[]> ReadAsync(
        CheckContext context, DeploymentState state, CancellationToken cancellation)
    {
        var topology = state.Topology;
        var paths = new NodePaths(topology, PlatformLayout.Debian);
        var instance = DebianCluster.OfUnit(paths.DatabaseUnit);
        var haUnit = topology.NodesWith(NodeRole.ZabbixServer).Skip(1).Any() ? paths.ZabbixServerUnit : null;
        var nodes = context.Deployment.Nodes.All.Where(node => UnitsOf(node).Length > 0 || MayServe(node));
        return NodeTrials.OnEachAsync<UnitEnablement[]>(state, nodes, "the units", async node =>
        {
            string[] units = [.. UnitsOf(node), .. await TlsServerAsync(node).ConfigureAwait(false)];
            if (units.Length == 0)
            {
                return [];
            }

            var shown = await UnitProperties.ReadAsync(node, units, "LoadState,UnitFileState,Restart", cancellation)
                .ConfigureAwait(false);
            var start = instance is not null && units.Contains(paths.DatabaseUnit)
                ? await ReadStartModeAsync(node, instance, cancellation).ConfigureAwait(false)
                : null;
            return [.. units.Zip(shown, (unit, own) => new UnitEnablement(unit, own["LoadState"], own["UnitFileState"])
            {
                HaRestart = unit == haUnit ? own["Restart"] : null,
                StartMode = unit == paths.DatabaseUnit ? start : null,
            })];
        });

        bool MayServe(INode node) => RepositoryHost.Works(topology, node.Definition)
            && topology.Nodes.Any(one => RepositoryHost.IsHost(topology, one));

        async Task<string[]> TlsServerAsync(INode node)
        {
            var own = !MayServe(node) ? null : await DrException
                .UnlessAbsentAsync(context.Deployment.SettingsOf(node, cancellation).PgBackRestAsync)
                .ConfigureAwait(false);
            return own?.Text.Options.Any(option => option.Name == "tls-server-auth") is true
                && await TlsServerUnits.FindAsync(node, cancellation).ConfigureAwait(false) is { } unit
                ? [unit["Id"]]
                : [];
        }

        // The units have the same names on each platform.
        string[] UnitsOf(INode node) =>
        [
            .. node.Definition.Roles.SelectMany(role => role == NodeRole.Postgres
                ? new[] { paths.DatabaseUnit, instance is null ? null : DebianParent, topology.Pooler?.Unit }
                : [paths.UnitOf(role)]).OfType<string>(),
        ];
    }

    // Without the file, or without a word in it, pg_ctlcluster assumes auto.
    private static async Task<string> ReadStartModeAsync(INode node, DebianCluster instance, CancellationToken stop)
    {
        var text = await NodeFiles.ReadTextAsync(node, $"{instance.ConfigDirectory}/start.conf", stop, user: null)
            .ConfigureAwait(false);
        var words = (text ?? "").Split('\n').Select(line => line.Split('#')[0].Trim());
        return SafeText.Of(words.FirstOrDefault(word => word.Length > 0) ?? "auto");
    }

    private static DrCheck EvaluateUnit(string? node, UnitEnablement unit) => unit switch
    {
        { LoadState: not "loaded" } => Verdict.Fail(
            node,
            Expected,
            unit.LoadState,
            $"{unit.Unit} cannot be started: systemd says {unit.LoadState}",
            $"Restore or unmask the unit. On {node}, systemctl status {unit.Unit} shows the cause."),
        { StartMode: "auto" } => Verdict.Pass(node, Expected, $"{unit.Unit} starts with {DebianParent}"),
        { StartMode: "disabled" } or { StartMode: not null, FileState: not "enabled" } => Verdict.Warn(
            node,
            Expected,
            unit.StartMode,
            $"start.conf says {unit.StartMode}, so {unit.Unit} does not start after a reboot",
            $"On {node}, write auto into {DebianCluster.OfUnit(unit.Unit)?.ConfigDirectory}/start.conf."),
        { FileState: "disabled" or "enabled-runtime" or "linked" or "linked-runtime" } => Verdict.Warn(
            node,
            Expected,
            unit.FileState,
            $"{unit.Unit} is {unit.FileState}, so it does not start after a reboot",
            $"{(unit.Unit.Contains("zabbix", StringComparison.Ordinal) ? BeforeZabbix : "")}"
                + $"On {node}, run: systemctl enable {unit.Unit}"),

        // Within the failover delay after a crash, Zabbix takes its own row in ha_node for a duplicate node. It then
        // ends with exit code 0, after which the packaged units do not restart it.
        { HaRestart: not (null or "always" or "on-success") } => Verdict.Warn(
            node,
            "Restart=always",
            $"Restart={unit.HaRestart}",
            $"{unit.Unit} stays down if its host crashes and is back within Zabbix's failover delay",
            $"On {node}, run systemctl edit {unit.Unit}, and add under [Service]: Restart=always and RestartSec=10."),
        _ => Verdict.Pass(node, Expected, $"{unit.Unit} is {unit.FileState}"),
    };
}
