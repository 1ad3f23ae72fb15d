using ZabbixDR.Engine.Etcd;
using ZabbixDR.Engine.Patroni;
using ZabbixDR.Engine.Runs.Blocks;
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

    /// <summary>The member of etcd through which the server gets the leader lock; null if it is only awaited.</summary>
    public string? Voter { get; init; }

    bool IAffectsHealthCheck.AnswersAfterwards => true;

    /// <param name="leads">Whether it becomes the leader.</param>
    /// <param name="voter">A member of etcd, if the run has frozen all other Patroni processes.</param>
    public static ReplacePatroni Plan(PatroniToReplace patroni, bool leads, string? voter = null) =>
        leads && !patroni.IsWritable && voter is not null ? Promoting(patroni, voter) : Replacing(patroni, leads);

    private static ReplacePatroni Promoting(PatroniToReplace patroni, string voter)
    {
        var step = Replacing(patroni, leads: true);
        return step with
        {
            Why = "It starts first, and gets the leader lock. Old keys in etcd may name another synchronous standby, "
                + "and Patroni would then not promote this server.",
            Commands = [.. step.Commands, "(etcd, once PostgreSQL runs) create the leader key, unless it exists"],
            Voter = voter,
        };
    }

    private static ReplacePatroni Replacing(PatroniToReplace patroni, bool leads) => new()
    {
        Id = $"patroni-{patroni.Node.Name}",
        Node = patroni.Node.Name,
        What = $"Replace the frozen Patroni with a new process, which becomes {(leads ? "the leader" : "a replica")}",
        Why = leads
            ? "It logs in to etcd again and takes over the running PostgreSQL. "
                + "It starts first, so that no other Patroni can become the leader."
            : "There is already a leader, and this server follows it.",
        Commands =
        [
            .. ServiceBlock.LiftCommands(patroni.Unit),
            Kill(patroni.Unit).ToString(),
            Start(patroni.Unit).ToString(),
        ],
        Idempotent = true,
        Proof = leads
            ? "The block is removed, and Patroni reports a running primary."
            : "The block is removed, and Patroni reports a running or streaming replica, "
                + "or the primary if it has become the leader since.",
        Undo = "Nothing to undo: this is the state before the run, with a new process.",
        TimeLimit = s_limit,
        Unit = patroni.Unit,
        Leads = leads,
    };

    public override IEnumerable<string?> OtherNodes() => [Voter];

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

        if (!(await ServiceBlock.LookAsync(Seen, Unit, cancellation).ConfigureAwait(false)).IsLifted)
        {
            return StepState.NotDone($"{ServiceBlock.PathFor(Unit)} exists, or systemd still uses it");
        }

        var reading = () => Deployment.Patroni.GetStatusAsync(Seen, cancellation);
        var (status, failure) = await DrException.TryAsync(reading).ConfigureAwait(false);
        if (status is null)
        {
            return StepState.NotDone(failure!.Message);
        }

        var isReplica = status.State is PatroniState.Running or PatroniState.Streaming;
        var pause = status.Paused && !status.IsRunningPrimary ? ", and paused: run patronictl resume" : "";
        var isDone = status.IsRunningPrimary || (!Leads && isReplica);
        return new StepState(isDone, $"{status.RoleWord}, {status.StateWord}{pause}");
    }

    public override async Task DoAsync(IProgress<OperationMessage>? messages, CancellationToken cancellation)
    {
        await ServiceBlock.LiftAsync(Changed, Unit, cancellation).ConfigureAwait(false);
        if ((await UnitReport.ReadAsync(Seen, Unit, cancellation).ConfigureAwait(false)).IsFrozen)
        {
            await Changed.RunAsync(Kill(Unit), cancellation).ConfigureAwait(false);
        }

        var reset = AsRoot("systemctl", "reset-failed", Unit) with { AcceptedExitCodes = [0, 1] };
        await Changed.RunAsync(reset, cancellation).ConfigureAwait(false);
        await Changed.RunAsync(Start(Unit), cancellation).ConfigureAwait(false);
        await Poll.UpTo(s_pause).UntilAsync(AdvanceAsync, state => state.IsDone, cancellation).ConfigureAwait(false);

        // Patroni and etcd may not answer yet. The next round tries again.
        async Task<StepState> AdvanceAsync()
        {
            var state = await LookAsync(cancellation).ConfigureAwait(false);
            if (!state.IsDone && Voter is not null)
            {
                await DrException.TryAsync(() => GiveLockAsync(Voter, cancellation)).ConfigureAwait(false);
            }

            return state;
        }
    }

    // Patroni promotes the holder of the lock without a look at /sync or its tags (ha.py, process_healthy_cluster).
    // The lock has the lease of the member's own key, so it expires if this Patroni dies.
    private async Task<string?> GiveLockAsync(string voter, CancellationToken cancellation)
    {
        var status = await Deployment.Patroni.GetStatusAsync(Seen, cancellation).ConfigureAwait(false);
        if (status is not { IsPrimary: false, Paused: false, State: PatroniState.Running }
            || !await AreOthersHeldAsync(cancellation).ConfigureAwait(false))
        {
            return null;
        }

        var (folder, member) = (DcsKeys.Folder(Deployment.Patroni.Settings), status.Name ?? Node!);
        var (key, own) = ($"{folder}/leader", $"{folder}/members/{member}");
        var isGiven = await Deployment.Etcd.WithAsync(
            RunNodes.EtcdMember(voter),
            etcd => EtcdKeys.CreateWithLeaseOfAsync(etcd, key, member, own, cancellation),
            cancellation).ConfigureAwait(false);
        return isGiven ? member : null;
    }

    // Somebody may have started another Patroni before the run was resumed. Patroni's own rules then decide.
    private async Task<bool> AreOthersHeldAsync(CancellationToken cancellation)
    {
        List<string> others = [.. Deployment.Nodes.With(NodeRole.Postgres).Select(one => one.Name).Except([Node!])];
        var units = await Task.WhenAll(RunNodes.Unfenced(others)
            .Select(other => UnitReport.ReadAsync(RunNodes.Observe(other), Unit, cancellation))).ConfigureAwait(false);
        return Array.TrueForAll(units, unit => unit.IsFrozen || unit.IsDown);
    }

    private static ChangingCommand Kill(string unit) =>
        AsRoot("systemctl", "kill", "--signal=KILL", "--kill-who=main", unit);

    private static ChangingCommand Start(string unit) => AsRoot("systemctl", "start", "--no-block", unit);
}
