using ZabbixDR.Engine.Configuration.Paths;
using ZabbixDR.Engine.Nodes.Units;
using ZabbixDR.Engine.Runs.Journals;

namespace ZabbixDR.Engine.Recovery.Steps.Systemd;

/// <summary>
/// Enables the old host's other services, and restarts them on the restored files. Zabbix reaches its database through
/// the pooler, so the run needs that one. Any other that fails leaves the step incomplete.
/// </summary>
internal sealed record StartServices : NodeStep
{
    // Only a unit of Type=notify tells systemd that it is ready. Any other counts as started before its program has
    // read its configuration, or has opened its ports.
    private static readonly TimeSpan s_settle = TimeSpan.FromSeconds(1);

    public required string Run { get; init; }

    public required IReadOnlyList<string> Units { get; init; }

    private string Mark => $"{RunJournals.NodeFolder}/{Run}.{Id.Split('-')[0]}";

    /// <summary>Plans the step; null if there is no unit. A firewall is left out: it needs a rollback.</summary>
    public static StartServices? Plan(INode node, IReadOnlyList<string> services, string run) =>
        services.Where(unit => !AuxiliaryService.IsFirewall(unit)).ToList() is not [_, ..] units ? null : new()
        {
            Id = $"services-{node.Name}",
            Node = node.Name,
            What = $"Start {string.Join(", ", units)}, now and at each boot",
            Why = "They were enabled on the old host. A package may have started them with its own settings.",
            Commands = [.. units.SelectMany(Start).Select(command => command.ToString())],
            Idempotent = true,
            Proof = "The marker file that is written after their restart exists, and systemd reports them as active.",
            Undo = $"systemctl disable --now {string.Join(' ', units)}",
            TimeLimit = TimeSpan.FromMinutes(1 + (2 * units.Count)),
            Run = run,
            Units = [.. units],
        };

    public override IEnumerable<string> LeavesRunning() => Units;

    public override async Task<StepState> LookAsync(CancellationToken cancellation)
    {
        if (!await WereStartedAsync(cancellation).ConfigureAwait(false))
        {
            return StepState.NotDone("they were not started");
        }

        var failed = await FailedUnits.FindAsync(Seen, Units, cancellation).ConfigureAwait(false);
        return failed.Count == 0
            ? StepState.Done("they are running")
            : StepState.Incomplete(await FailedUnits.DescribeAsync(Seen, failed, cancellation).ConfigureAwait(false));
    }

    public override async Task DoAsync(IProgress<OperationMessage>? messages, CancellationToken cancellation)
    {
        // A resumed run leaves those alone that run on the restored files: they may be in use by now.
        var units = await WereStartedAsync(cancellation).ConfigureAwait(false)
            ? await FailedUnits.FindAsync(Seen, Units, cancellation).ConfigureAwait(false)
            : Units;
        var shown = units.Count == 0
            ? []
            : await UnitProperties.ReadAsync(Seen, units, "UnitFileState,Type", cancellation).ConfigureAwait(false);

        // Enabling reloads systemd, which takes longer than most starts. Debian's packages enable their units.
        var commands = units.Zip(shown, (name, own) => Start(name).Skip(own["UnitFileState"] == "enabled" ? 1 : 0));
        foreach (var command in commands.SelectMany(some => some))
        {
            try
            {
                await Changed.RunAsync(command, cancellation).ConfigureAwait(false);
            }
            catch (DrException failure) when (failure.Kind is DrErrorKind.Remote or DrErrorKind.Timeout)
            {
                messages?.Report(new OperationMessage(IsWarning: true, failure.Message));
            }
        }

        if (!Array.TrueForAll(shown, own => own["Type"] is "notify" or "notify-reload"))
        {
            await Clock.DelayAsync(s_settle, cancellation).ConfigureAwait(false);
        }

        List<string> pooler = [.. Units.Intersect([AuxiliaryService.PoolerUnit(Deployment.Topology)])];
        if (await FailedUnits.FindAsync(Seen, pooler, cancellation).ConfigureAwait(false) is [var unit])
        {
            var finding = await FailedUnits.DescribeAsync(Seen, [unit], cancellation).ConfigureAwait(false);
            throw PoolerNotStarted(unit, finding);
        }

        await Changed.RunAsync(AsOwner.Script("set -e; mark \"$1\"", Mark), cancellation).ConfigureAwait(false);
    }

    private async Task<bool> WereStartedAsync(CancellationToken cancellation) =>
        await NodeFiles.StatAsync(Seen, Mark, cancellation, user: null).ConfigureAwait(false) is not null;

    // systemd does not start a unit that has failed too often, until its counter is reset.
    private static ChangingCommand[] Start(string unit) =>
    [
        AsRoot("systemctl", "--quiet", "enable", unit),
        AsRoot("systemctl", "reset-failed", unit) with { AcceptedExitCodes = [0, 1] },
        AsRoot("systemctl", "restart", unit) with { TimeLimit = TimeSpan.FromSeconds(100) },
    ];

    /// <error>The connection pooler does not start on the rebuilt host.</error>
    private DrException PoolerNotStarted(string unit, string finding) => DrException.Of(
        DrErrorKind.Remote, Node, $"Starting {unit}", finding, "Correct the cause, and continue with Resume-DrRun.");
}
