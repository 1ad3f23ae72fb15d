using ZabbixDR.Engine.Cluster;
using ZabbixDR.Engine.Observation;
using ZabbixDR.Engine.Patroni.Documents;
using ZabbixDR.Engine.Runs.Locks;
using ZabbixDR.Engine.Runs.Prerequisites;
using ZabbixDR.Engine.Runs.Waits;

namespace ZabbixDR.Engine.Recovery.Switchback;

/// <summary>
/// Has Patroni hand the lead to a synchronous standby, and measures the outage. Another standby is made synchronous in
/// this same step, so that a resumed run does not rely on what was true hours ago.
/// </summary>
internal sealed record SwitchPrimary : NodeStep
{
    /// <summary>The fact with the time in which no server accepted writes.</summary>
    public const string Outage = "outage";

    private static readonly TimeSpan s_pause = TimeSpan.FromMilliseconds(500);

    // Patroni promotes the candidate in its next loop after the old leader has stopped.
    private static readonly TimeSpan s_promotion = TimeSpan.FromMinutes(2);
    private PatroniSwitchover? _result;

    public required string Leader { get; init; }
    public required string Candidate { get; init; }
    public required string CandidateNode { get; init; }

    /// <summary>The settings that make the candidate synchronous; null if it is.</summary>
    public TemporarySyncMode? SyncMode { get; init; }

    public static SwitchPrimary Plan(SwitchPatroniOver switchover, TemporarySyncMode? mode, TimeSpan timeLimit) => new()
    {
        Id = "switch-primary",
        Node = switchover.LeaderNode,
        What = $"{(mode is null ? "Switch" : "Make every standby synchronous, and switch")} the primary "
            + $"from {switchover.Leader} to {switchover.Candidate}",
        Why = "A synchronous standby has every commit, so nothing is lost. No server accepts writes for a few seconds.",
        Commands =
        [
            .. mode is null ? Array.Empty<string>() : [$"(Patroni) PATCH /config {mode.Patch}"],
            $"(Patroni) POST /switchover, leader {switchover.Leader}, candidate {switchover.Candidate}",
            ArchiveBypass.Command,
        ],
        Proof = $"PostgreSQL on {switchover.CandidateNode} accepts writes.",
        Undo = "Run Invoke-DrSwitchback with the other site.",
        TimeLimit = timeLimit,
        Leader = switchover.Leader,
        Candidate = switchover.Candidate,
        CandidateNode = switchover.CandidateNode,
        SyncMode = mode,
    };

    public override IEnumerable<string?> OtherNodes() => [CandidateNode];

    public override IEnumerable<Prerequisite> Needs() => [new PatroniLoginNeeded(Node!)];

    public override IEnumerable<AwaitedService> Awaits() =>
        [new(CandidateNode, NodeRole.Postgres), new(Node!, NodeRole.Postgres, HasAlternative: true)];

    public override IReadOnlyList<string> AcceptedPrimaries() => [];

    public override async Task<StepState> LookAsync(CancellationToken cancellation)
    {
        var (primary, failure) = await DrException.TryAsync(() => FindPrimary.RunAsync(Deployment, cancellation))
            .ConfigureAwait(false);
        if (primary?.Node.Name != CandidateNode)
        {
            return StepState.NotDone(primary is null ? failure!.Message : $"{primary.Node.Name} is the primary");
        }

        if (_result is null)
        {
            return StepState.Done($"{CandidateNode} is the primary");
        }

        var outage = _result.Outage;
        var seconds = outage.TotalSeconds.ToString("0.0", CultureInfo.InvariantCulture);
        return StepState.Done($"{CandidateNode} is the primary; no server accepted writes for {seconds} s") with
        {
            Facts = new Dictionary<string, string> { [Outage] = outage.ToString("c", CultureInfo.InvariantCulture) },
        };
    }

    public override async Task DoAsync(IProgress<OperationMessage>? messages, CancellationToken cancellation)
    {
        try
        {
            if (SyncMode is null || await MakeSynchronousAsync(SyncMode, cancellation).ConfigureAwait(false))
            {
                await SwitchAsync(messages, cancellation).ConfigureAwait(false);
                return;
            }

            await PatchAsync(SyncMode.Original, cancellation).ConfigureAwait(false);
        }
        catch (Exception error) when (SyncMode is not null && error is DrException or OperationCanceledException)
        {
            // Patroni may still be switching over, and then needs the mode.
            messages?.Report(new OperationMessage(
                IsWarning: true,
                "Every standby stays synchronous until you continue with Resume-DrRun. If you abandon the run, "
                    + $"revert that setting: {SyncMode.RevertCommand()}"));
            throw;
        }

        throw TemporarySyncMode.StandbyNotSynchronized(CandidateNode, Candidate, TimeLimit / 2);
    }

    // Half of the limit leaves time to set the mode back.
    private async Task<bool> MakeSynchronousAsync(TemporarySyncMode mode, CancellationToken cancellation)
    {
        await PatchAsync(mode.Patch, cancellation).ConfigureAwait(false);
        return await TemporarySyncMode.WaitAsync(Deployment, Seen, Candidate, TimeLimit / 2, cancellation)
            .ConfigureAwait(false);
    }

    private async Task PatchAsync(string patch, CancellationToken cancellation)
    {
        var patroni = await RunNodes.ChangePatroniAsync(Node!, cancellation).ConfigureAwait(false);
        await patroni.PatchConfigurationAsync(PatroniJson.Object(patch)!, cancellation).ConfigureAwait(false);
    }

    private async Task SwitchAsync(IProgress<OperationMessage>? messages, CancellationToken cancellation)
    {
        const string Gap = "WAL that the old primary has not archived will be missing in every repository. "
            + "Take a full backup as soon as archiving works.";
        await using var bypass = Begin(new([Node!, CandidateNode]) { Consequence = Gap }, messages);

        try
        {
            // Checks again that the standby can take over: a run may be resumed hours later.
            var switchover = await SwitchPatroniOver.PrepareAsync(Deployment, Candidate, cancellation)
                .ConfigureAwait(false);
            var patroni = await RunNodes.ChangePatroniAsync(Node!, cancellation).ConfigureAwait(false);
            _result = await switchover.RunAsync(patroni, TimeLimit, new Progress<OperationProgress>(), cancellation)
                .ConfigureAwait(false);
        }
        catch (DrException failure) when (failure.Id is not (FencedNode.FencedOutId or PrimaryRules.SplitBrainId))
        {
            // Patroni completes the switchover of an interrupted run by itself. Meanwhile there is no primary, or the
            // new request is refused. So the failure counts only if the candidate does not become the primary.
            if (await WaitForPrimaryAsync(cancellation).ConfigureAwait(false) != CandidateNode)
            {
                throw;
            }
        }
    }

    // Returns the node of the primary; null if none has come.
    private async Task<string?> WaitForPrimaryAsync(CancellationToken cancellation)
    {
        var find = () => DrException.TryAsync(() => FindPrimary.RunAsync(Deployment, cancellation));
        var (primary, _) = await Poll.UpTo(s_pause).For(s_promotion)
            .UntilAsync(find, attempt => attempt.Value is not null, cancellation).ConfigureAwait(false);
        return primary?.Node.Name;
    }
}
