using ZabbixDR.Engine.Configuration.Compare;
using ZabbixDR.Engine.Configuration.Paths;
using ZabbixDR.Engine.Nodes;
using ZabbixDR.Engine.Nodes.Files;
using ZabbixDR.Engine.Runs;
using ZabbixDR.Engine.Runs.Journals;
using ZabbixDR.Engine.Runs.Waits;

namespace ZabbixDR.Engine.Recovery.Steps.Systemd;

/// <summary>
/// Enables the old host's other services, and restarts them on the restored files. Zabbix reaches its database through
/// the pooler, so the run needs that one. Any other that fails is a warning.
/// </summary>
internal sealed record StartServices : NodeStep
{
    // systemd calls a unit of Type=simple started before its program has read its configuration.
    private static readonly TimeSpan s_settle = TimeSpan.FromSeconds(1);

    public required string Run { get; init; }

    public required IReadOnlyList<string> Units { get; init; }

    private string Mark => $"{RunJournals.NodeFolder}/{Run}.services";

    /// <summary>Plans the step; null if there is no unit.</summary>
    public static StartServices? Plan(INode node, IReadOnlyList<string> units, string run) => units.Count == 0
        ? null
        : new StartServices
        {
            Id = $"services-{node.Name}",
            Node = node.Name,
            What = $"Start {string.Join(", ", units)}, now and at each boot",
            Why = "They were enabled on the old host. A package may have started them with its own settings.",
            Commands = [.. units.SelectMany(Start).Select(command => command.ToString())],
            Idempotent = true,
            Proof = "The mark exists that is written once the pooler runs, and all others were tried.",
            Undo = $"systemctl disable --now {string.Join(' ', units)}",
            TimeLimit = TimeSpan.FromMinutes(1 + (2 * units.Count)),
            Run = run,
            Units = [.. units],
        };

    public override async Task<StepState> LookAsync(CancellationToken cancellation) =>
        await NodeFiles.StatAsync(Seen, Mark, cancellation, user: null).ConfigureAwait(false) is null
            ? StepState.NotDone("they were not started")
            : StepState.Done("they were started");

    public override async Task DoAsync(IProgress<OperationMessage>? messages, CancellationToken cancellation)
    {
        var pooler = CompanionService.PoolerUnit(Deployment.Topology);
        foreach (var unit in Units)
        {
            foreach (var command in Start(unit))
            {
                try
                {
                    await Changed.RunAsync(command, cancellation).ConfigureAwait(false);
                }
                catch (DrException failure) when (
                    unit != pooler && failure.Kind is DrErrorKind.Remote or DrErrorKind.Timeout)
                {
                    messages?.Report(new OperationMessage(IsWarning: true, failure.Message));
                }
            }
        }

        if (Units.Contains(pooler))
        {
            await RequireRunningAsync(pooler, cancellation).ConfigureAwait(false);
        }

        await Changed.RunAsync(AsOwner.Script("set -e; mark \"$1\"", Mark), cancellation).ConfigureAwait(false);
    }

    private static ChangingCommand[] Start(string unit) =>
    [
        AsRoot("systemctl", "--quiet", "enable", unit),
        AsRoot("systemctl", "restart", unit) with { TimeLimit = TimeSpan.FromSeconds(100) },
    ];

    private async Task RequireRunningAsync(string unit, CancellationToken cancellation)
    {
        await Clock.DelayAsync(s_settle, cancellation).ConfigureAwait(false);
        if ((await UnitReport.ReadAsync(Seen, unit, cancellation).ConfigureAwait(false)).ActiveState != "active")
        {
            var log = new ObservingCommand("journalctl", "-o", "cat", "-n", "5", "-u", unit) { User = "root" };
            throw PoolerNotStarted(unit, (await Seen.RunAsync(log, cancellation).ConfigureAwait(false)).Lines);
        }
    }

    /// <error>The connection pooler does not start on the rebuilt host.</error>
    private DrException PoolerNotStarted(string unit, IReadOnlyList<string> log) => DrException.Of(
        DrErrorKind.Remote,
        Node,
        $"Starting {unit}",
        $"it does not run: {string.Join(" / ", SecretText.Of(log))}",
        "Correct the cause, and continue with Resume-DrRun.");
}
