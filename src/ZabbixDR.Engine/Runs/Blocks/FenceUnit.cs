using ZabbixDR.Engine.Runs.Waits;

namespace ZabbixDR.Engine.Runs.Blocks;

/// <summary>
/// Stops a service and fences it: neither a reboot nor a person can start it until the fence is removed.
/// </summary>
internal sealed record FenceUnit : NodeStep
{
    // systemd kills a service 90 s after the stop, by default.
    private static readonly TimeSpan s_limit = TimeSpan.FromMinutes(3);
    private static readonly TimeSpan s_grace = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan s_wakePause = TimeSpan.FromMilliseconds(500);

    /// <summary>
    /// Whether the service is killed if it does not stop within seconds. Only for a service whose data survives this.
    /// </summary>
    public bool IsKilled { get; init; }

    /// <summary>The node of the leader, if the service is the Patroni of a synchronous standby.</summary>
    public string? Leader { get; init; }

    public required string Unit { get; init; }
    public required string Run { get; init; }
    public required string Reason { get; init; }

    /// <param name="unit">The service.</param>
    /// <param name="run">The run's id.</param>
    /// <param name="why">The reason for this step in the plan.</param>
    /// <param name="reason">The reason that the fence file shows to a person who finds it.</param>
    /// <param name="undo">When the service may be started again.</param>
    public static FenceUnit Plan(INode node, string unit, string run, string why, string reason, string undo) => new()
    {
        Id = Named("fence", node, unit),
        Node = node.Name,
        What = $"Stop {unit} and block it",
        Why = why,
        Commands =
        [
            .. ServiceBlock.SetCommands(unit),
            Stop(unit).ToString(),
            .. StartConfBlock.SetCommands(unit),
            .. node.Definition.Roles.Contains(NodeRole.Postgres) ? [ArchiveBypass.Command] : Array.Empty<string>(),
        ],
        Destructive = true,
        Idempotent = true,
        Proof = "The block exists, systemd has loaded it, and the unit has no main process.",
        Undo = string.Concat(StartConfBlock.LiftCommands(unit).Select(command => $"{command} && "))
            + $"rm {ServiceBlock.PathFor(unit)} && systemctl daemon-reload; {undo}",
        TimeLimit = s_limit,
        Unit = unit,
        Run = run,
        Reason = reason,
    };

    /// <summary>The services that a run has fenced on a node, and not started again.</summary>
    /// <param name="steps">The plan's steps on the node, each with its status.</param>
    public static IReadOnlyList<string> FencedBy(IReadOnlyList<(DrPlanStep Step, DrStepStatus Status)> steps)
    {
        var fenced = steps.Where(one => one.Status != DrStepStatus.Waiting).Select(one => one.Step).OfType<FenceUnit>();
        var freed = steps.Where(one => one.Status is DrStepStatus.Done or DrStepStatus.AlreadyDone)
            .Select(one => one.Step).OfType<ILiftsBlock>();
        return [.. fenced.Select(step => step.Unit).Except(freed.Select(step => step.Unit))];
    }

    public override string Stops() => Unit;

    public override bool Displaces(string primary, string patroniUnit) => Node == primary && Unit == patroniUnit;

    public override async Task<StepState> LookAsync(CancellationToken cancellation)
    {
        var (fence, report) = await ServiceBlock.ReadWithUnitAsync(Seen, Unit, cancellation).ConfigureAwait(false);
        if (fence.Holds && await StartConfBlock.IsMissingAsync(Seen, Unit, cancellation).ConfigureAwait(false))
        {
            return StepState.NotDone("start.conf still lets pg_ctlcluster start the server");
        }

        return fence.Holds
            ? new StepState(report.IsDown, $"{Unit} is blocked and {report.ActiveState}")
            : StepState.NotDone($"{ServiceBlock.PathFor(Unit)} does not exist, or systemd has not loaded it");
    }

    public override async Task DoAsync(IProgress<OperationMessage>? messages, CancellationToken cancellation)
    {
        await using var bypass = Begin(new([Node!]) { ReloadsSystemd = true }, messages);
        await ServiceBlock.SetAsync(Changed, Unit, Run, Reason, cancellation).ConfigureAwait(false);
        var stop = Stop(Unit) with { Title = What, TimeLimit = TimeLimit > s_limit ? TimeLimit : s_limit };
        try
        {
            var stopping = Changed.RunAsync(IsKilled ? stop with { TimeLimit = s_grace } : stop, cancellation);
            await Task.WhenAll(stopping, WakeLeaderAsync(stopping, cancellation)).ConfigureAwait(false);
        }
        catch (DrException slow) when (IsKilled && slow.Kind == DrErrorKind.Timeout)
        {
            await Changed.RunAsync(Kill(Unit), cancellation).ConfigureAwait(false);
            await Changed.RunAsync(stop, cancellation).ConfigureAwait(false);
        }

        await StartConfBlock.SetAsync(Changed, Unit, Run, cancellation).ConfigureAwait(false);
    }

    /// <summary>The step, for a service whose data survives a kill.</summary>
    public FenceUnit OrKill() => this with { IsKilled = true, Commands = [.. Commands, $"(if it hangs) {Kill(Unit)}"] };

    /// <summary>The step, for the Patroni of a standby that may be synchronous.</summary>
    public FenceUnit ReleasedBy(INode leader) => this with
    {
        Leader = leader.Name,
        Commands = [.. Commands, $"(Patroni on {leader.Name}, meanwhile) PATCH /config, without a change"],
    };

    // Patroni stops a synchronous standby only after the leader's next loop has released it (while_not_sync_standby).
    // If the leader cannot be woken, the stop only takes longer.
    private async Task WakeLeaderAsync(Task stopping, CancellationToken cancellation)
    {
        if (Leader is null)
        {
            return;
        }

        using var stopped = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        var waking = Poll.Every(s_wakePause).For(TimeSpan.FromSeconds(5)).UntilAsync(WakeAsync, stopped.Token);
        await stopping.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await stopped.CancelAsync().ConfigureAwait(false);
        await ((Task)waking).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

        async Task<bool> WakeAsync()
        {
            var leader = await Deployment.Patroni
                .ChangingAsync(RunNodes.Observe(Leader), RunNodes.Permit, stopped.Token).ConfigureAwait(false);
            await leader.WakeAsync(stopped.Token).ConfigureAwait(false);
            return false;
        }
    }

    private static ChangingCommand Kill(string unit) => AsRoot("systemctl", "kill", "--signal=KILL", unit);

    private static ChangingCommand Stop(string unit) => AsRoot("systemctl", "stop", unit);
}
