using ZabbixDR.Engine.Recovery.Steps.Etcd;
using ZabbixDR.Engine.Recovery.Steps.Patroni;
using ZabbixDR.Engine.Runs.Blocks;
using ZabbixDR.Engine.Runs.Figures;
using ZabbixDR.Engine.Runs.Waits;

namespace ZabbixDR.Engine.Recovery.EtcdRestore.Steps;

/// <summary>
/// Freezes Patroni's main process (SIGSTOP), while PostgreSQL continues. While etcd is down or has older data, no
/// Patroni can then demote the primary for a missing leader key, or promote a standby because of an old key. The fence
/// comes first: a reboot of the node would otherwise start a Patroni that is not frozen, beside a primary that still
/// runs.
/// </summary>
internal sealed record FreezePatroni : NodeStep, IAffectsHealthCheck
{
    private const string Reason = "etcd is being restored. Resume-DrRun or Undo-DrRun removes this file.";

    public required string Unit { get; init; }
    public required string Run { get; init; }
    public required string First { get; init; }

    bool IAffectsHealthCheck.AnswersAfterwards => false;

    /// <param name="first">The server that will be the primary. Its Patroni is frozen last.</param>
    public static FreezePatroni Plan(PatroniToReplace patroni, PatroniToReplace? first, string run) => new()
    {
        Id = $"freeze-{patroni.Node.Name}",
        Node = patroni.Node.Name,
        What = "Freeze Patroni, and block it. PostgreSQL keeps running, "
            + "but a load balancer that checks Patroni drops it",
        Why = "Patroni's login to etcd refers to a raft index that the restored cluster has not reached: "
            + "Patroni would hang, and PostgreSQL would be demoted. "
            + "An old leader key must not change the primary either, not even after a reboot of the node.",
        Commands = [.. ServiceBlock.SetCommands(patroni.Unit), Freeze(patroni.Unit).ToString()],
        Idempotent = true,
        Proof = "systemd has read the block, and Patroni's main process is frozen (state T) or not running.",
        Undo = $"rm {ServiceBlock.PathFor(patroni.Unit)} "
            + $"&& systemctl daemon-reload && systemctl kill --signal=CONT --kill-who=main {patroni.Unit}",
        TimeLimit = TimeSpan.FromMinutes(1),
        Unit = patroni.Unit,
        Run = run,
        First = (first ?? patroni).Node.Name,
    };

    public override IEnumerable<string?> OtherNodes() => [First];

    public override string Caution() =>
        "Patroni is frozen until etcd is back, and answers no health check. A load balancer that checks it, such as "
        + "HAProxy on /primary, drops the primary meanwhile: Zabbix then has no database. Direct connections continue. "
        + "But if the primary runs in failsafe mode now, it may stop when its standbys no longer answer.";

    public override string Stops() => Unit;

    public override async Task<StepState> LookAsync(CancellationToken cancellation)
    {
        if (!(await ServiceBlock.LookAsync(Seen, Unit, cancellation).ConfigureAwait(false)).Holds)
        {
            return StepState.NotDone($"{ServiceBlock.PathFor(Unit)} does not exist, or systemd has not read it");
        }

        var report = await UnitReport.ReadAsync(Seen, Unit, cancellation).ConfigureAwait(false);
        return report switch
        {
            { IsFrozen: true } => StepState.Done($"process {report.MainPid} is frozen"),
            { IsDown: true } => StepState.Done($"{Unit} is {report.ActiveState}"),
            _ => StepState.NotDone($"process {report.MainPid} is running"),
        };
    }

    public override async Task DoAsync(IProgress<OperationMessage>? messages, CancellationToken cancellation)
    {
        await ServiceBlock.SetAsync(Changed, Unit, Run, Reason, cancellation).ConfigureAwait(false);
        if ((await UnitReport.ReadAsync(Seen, Unit, cancellation).ConfigureAwait(false)).IsDown)
        {
            return;
        }

        await RequireStandbyAsync(cancellation).ConfigureAwait(false);
        await Changed.RunAsync(Freeze(Unit), cancellation).ConfigureAwait(false);
        try
        {
            await RequireStandbyAsync(cancellation).ConfigureAwait(false);
        }
        catch (DrException)
        {
            await Changed.RunAsync(UnfreezePatroni.Thaw(Unit), CancellationToken.None).ConfigureAwait(false);
            throw;
        }
    }

    // A frozen leader loses its leader key. Another Patroni that is not frozen yet would then promote its own server.
    private async Task RequireStandbyAsync(CancellationToken cancellation)
    {
        if (Node == First)
        {
            return;
        }

        var server = await ServerState.ReadAsync(Deployment.Postgres, Seen, cancellation).ConfigureAwait(false);
        if (server.IsWritable)
        {
            throw EtcdRestoreErrors.PrimaryMoved(First, $"{Node} accepts writes");
        }
    }

    private static ChangingCommand Freeze(string unit) =>
        AsRoot("systemctl", "kill", "--signal=STOP", "--kill-who=main", unit);
}
