using ZabbixDR.Engine.Nodes;
using ZabbixDR.Engine.Runs;
using ZabbixDR.Engine.Runs.Fences;
using ZabbixDR.Engine.Runs.Figures;
using ZabbixDR.Engine.Runs.Prerequisites;
using ZabbixDR.Engine.Runs.Waits;

namespace ZabbixDR.Engine.Recovery.Steps.Patroni;

/// <summary>Kills the frozen Patroni process and starts a new one, which takes over the running PostgreSQL.</summary>
internal sealed record ReplacePatroni : NodeStep, IAffectsHealthCheck
{
    // Patroni takes over a running server within seconds. The rewind of a standby takes longer.
    private static readonly TimeSpan s_limit = TimeSpan.FromMinutes(10);
    private static readonly TimeSpan s_pause = TimeSpan.FromMilliseconds(500);

    public required string Unit { get; init; }
    public required bool Leads { get; init; }

    bool IAffectsHealthCheck.AnswersAfterwards => true;

    public static ReplacePatroni Plan(PatroniToReplace patroni, bool leads) => new()
    {
        Id = $"patroni-{patroni.Node.Name}",
        Node = patroni.Node.Name,
        What = $"Replace the frozen Patroni by a new process, which becomes {(leads ? "the leader" : "a replica")}",
        Why = leads
            ? "It logs in to etcd again and takes over the running PostgreSQL. "
                + "It starts first, so that no other Patroni can become the leader."
            : "The leader is there already, and this server follows it.",
        Commands =
        [
            .. UnitFence.LiftCommands(patroni.Unit),
            Kill(patroni.Unit).ToString(),
            Start(patroni.Unit).ToString(),
        ],
        Idempotent = true,
        Proof = leads
            ? "The fence is gone, and Patroni reports a running primary."
            : "The fence is gone, and Patroni reports a running or streaming replica, "
                + "or the primary if it has become the leader since.",
        Undo = "Nothing to undo: this is the state before the run, with a new process.",
        TimeLimit = s_limit,
        Unit = patroni.Unit,
        Leads = leads,
    };

    public override IEnumerable<Prerequisite> Needs() => [new UnitNeeded(Node!, Unit)];

    public override IEnumerable<AwaitedService> Awaits() => [new(Node!, NodeRole.Postgres)];

    public override IEnumerable<string> LeavesRunning() => [Unit];

    public override bool MakesPrimary() => Leads;

    public override async Task<StepState> LookAsync(CancellationToken cancellation)
    {
        var report = await UnitReport.ReadAsync(Seen, Unit, cancellation).ConfigureAwait(false);
        if (report.IsFrozen || !report.IsUp)
        {
            return StepState.NotDone(report.IsFrozen ? "the old process is frozen" : $"{Unit} is {report.ActiveState}");
        }

        if (!(await UnitFence.LookAsync(Seen, Unit, cancellation).ConfigureAwait(false)).IsLifted)
        {
            return StepState.NotDone($"{UnitFence.PathFor(Unit)} exists, or systemd still uses it");
        }

        var reading = () => Deployment.Patroni.GetStatusAsync(Seen, cancellation);
        var (status, failure) = await DrException.TryAsync(reading).ConfigureAwait(false);
        if (status is null)
        {
            return StepState.NotDone(failure!.Message);
        }

        var isReplica = status.State is PatroniState.Running or PatroniState.Streaming;
        var isDone = status.IsRunningPrimary || (!Leads && isReplica);
        return new StepState(isDone, $"{status.RoleWord}, {status.StateWord}");
    }

    public override async Task DoAsync(IProgress<OperationMessage>? messages, CancellationToken cancellation)
    {
        await UnitFence.LiftAsync(Changed, Unit, cancellation).ConfigureAwait(false);
        if ((await UnitReport.ReadAsync(Seen, Unit, cancellation).ConfigureAwait(false)).IsFrozen)
        {
            await Changed.RunAsync(Kill(Unit), cancellation).ConfigureAwait(false);
        }

        var reset = AsRoot("systemctl", "reset-failed", Unit) with { AcceptedExitCodes = [0, 1] };
        await Changed.RunAsync(reset, cancellation).ConfigureAwait(false);
        await Changed.RunAsync(Start(Unit), cancellation).ConfigureAwait(false);
        await this.UntilDoneAsync(s_pause, cancellation).ConfigureAwait(false);
    }

    private static ChangingCommand Kill(string unit) =>
        AsRoot("systemctl", "kill", "--signal=KILL", "--kill-who=main", unit);

    private static ChangingCommand Start(string unit) => AsRoot("systemctl", "start", "--no-block", unit);
}
