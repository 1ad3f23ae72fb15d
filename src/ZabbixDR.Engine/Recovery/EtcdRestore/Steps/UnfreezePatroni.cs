using ZabbixDR.Engine.Recovery.Steps.Patroni;
using ZabbixDR.Engine.Runs.Blocks;
using ZabbixDR.Engine.Runs.Figures;
using ZabbixDR.Engine.Runs.Waits;

namespace ZabbixDR.Engine.Recovery.EtcdRestore.Steps;

/// <summary>Unfreezes or starts Patroni if etcd is down, so that a new process could not log in.</summary>
internal sealed record UnfreezePatroni : NodeStep, IAffectsHealthCheck
{
    public required string Unit { get; init; }

    bool IAffectsHealthCheck.AnswersAfterwards => true;

    public static UnfreezePatroni Plan(PatroniToReplace patroni) => new()
    {
        Id = $"unfreeze-{patroni.Node.Name}",
        Node = patroni.Node.Name,
        What = "Unfreeze Patroni, or start it if its node was rebooted",
        Why = "etcd is down, as before the run. "
            + "Patroni then does what it would have done: without failsafe mode it demotes PostgreSQL.",
        Commands = [.. ServiceBlock.LiftCommands(patroni.Unit), Thaw(patroni.Unit).ToString()],
        Idempotent = true,
        Proof = "The block is gone, and Patroni's main process is not frozen.",
        Undo = $"systemctl kill --signal=STOP --kill-who=main {patroni.Unit}",
        TimeLimit = TimeSpan.FromMinutes(1),
        Unit = patroni.Unit,
    };

    /// <summary>The command that unfreezes a unit.</summary>
    public static ChangingCommand Thaw(string unit) =>
        AsRoot("systemctl", "kill", "--signal=CONT", "--kill-who=main", unit);

    public override IEnumerable<string> LeavesRunning() => [Unit];

    public override async Task<StepState> LookAsync(CancellationToken cancellation)
    {
        if (!(await ServiceBlock.LookAsync(Seen, Unit, cancellation).ConfigureAwait(false)).IsLifted)
        {
            return StepState.NotDone($"{ServiceBlock.PathFor(Unit)} exists, or systemd still uses it");
        }

        var report = await UnitReport.ReadAsync(Seen, Unit, cancellation).ConfigureAwait(false);
        return report.IsFrozen
            ? StepState.NotDone($"process {report.MainPid} is frozen")
            : new StepState(report.IsUp, $"{Unit} is {report.ActiveState}");
    }

    public override async Task DoAsync(IProgress<OperationMessage>? messages, CancellationToken cancellation)
    {
        await ServiceBlock.LiftAsync(Changed, Unit, cancellation).ConfigureAwait(false);
        var isFrozen = (await UnitReport.ReadAsync(Seen, Unit, cancellation).ConfigureAwait(false)).IsFrozen;
        var command = isFrozen ? Thaw(Unit) : AsRoot("systemctl", "start", "--no-block", Unit);
        await Changed.RunAsync(command, cancellation).ConfigureAwait(false);
    }
}
