using ZabbixDR.Engine.Nodes.Units;
using ZabbixDR.Engine.Patroni.Config;

namespace ZabbixDR.Engine.Checks.Readiness.Patroni;

/// <summary>
/// After a crash of Patroni, systemd restarts it, or a watchdog resets the node. Otherwise PostgreSQL continues as a
/// primary, and another server is promoted when the leader key expires: two primaries.
/// </summary>
internal sealed class PatroniAfterCrash : NodeCheck<(string Unit, string Restart, bool IsWatched)>
{
    private const string Expected = "Restart=on-failure, or an active watchdog";
    private static readonly string[] s_restarts = ["always", "on-failure", "on-abnormal", "on-abort"];

    public override string Id => "patroni.restart";

    public override string Title => "A crash of Patroni does not cause a split brain";

    public override string Tries =>
        "Reads the restart policy of Patroni's unit on each server, and whether Patroni holds a watchdog open.";

    public override string? NotApplicable(DrTopology topology) => Sections.MissingPatroni(topology);

    protected override IReadOnlyList<INode> Nodes(CheckContext context) => context.Servers;

    public override DrCheck Evaluate(
        DrTopologyNode node, (string Unit, string Restart, bool IsWatched) facts, CheckThresholds limits) =>
        Evaluate(node.Name, facts.Unit, facts.Restart, facts.IsWatched);

    protected override async Task<(string Unit, string Restart, bool IsWatched)> ReadAsync(
        CheckContext context, INode node, CancellationToken cancellation)
    {
        var paths = await context.Deployment.SettingsOf(node, cancellation).PathsAsync().ConfigureAwait(false);
        var unit = paths.PatroniUnit;
        var shown = await UnitProperties.ReadAsync(node, unit, "Restart,MainPID", cancellation).ConfigureAwait(false);
        var restart = shown.All("Restart").FirstOrDefault("no");
        var isWatched = !s_restarts.Contains(restart) && shown.MainPid > 0
            && await PatroniWatchdog.FindAsync(node, shown.MainPid, cancellation).ConfigureAwait(false) is not null;
        return (unit, restart, isWatched);
    }

    internal static DrCheck Evaluate(string node, string unit, string restart, bool isWatched)
    {
        if (s_restarts.Contains(restart) || isWatched)
        {
            return Verdict.Pass(node, Expected, isWatched ? "an active watchdog" : $"Restart={restart}");
        }

        var finding = $"systemd does not restart {unit} after a crash: PostgreSQL continues as a primary, "
            + "and another server is promoted too";
        var remedy = $"On {node}, write \"[Service]\\nRestart=on-failure\" to "
            + $"/etc/systemd/system/{unit}.d/restart.conf, then run systemctl daemon-reload. "
            + "Patroni does not need a restart.";
        return Verdict.Fail(node, Expected, $"Restart={restart}", finding, remedy);
    }
}
