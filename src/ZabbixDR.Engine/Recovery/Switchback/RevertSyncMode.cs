using ZabbixDR.Engine.Cluster;
using ZabbixDR.Engine.Patroni.Documents;
using ZabbixDR.Engine.Runs.Prerequisites;
using ZabbixDR.Engine.Runs.Waits;

namespace ZabbixDR.Engine.Recovery.Switchback;

/// <summary>Ends the <see cref="TemporarySyncMode"/> of a switchover.</summary>
internal sealed record RevertSyncMode : NodeStep
{
    public required TemporarySyncMode SyncMode { get; init; }

    public static RevertSyncMode Plan(string primary, TemporarySyncMode mode, TimeSpan timeLimit) => new()
    {
        Id = "revert-sync-mode",
        Node = primary,
        What = "Restore Patroni's original synchronous mode",
        Why = "Only the switchover needed every standby to be synchronous.",
        Commands = [$"(Patroni) PATCH /config {mode.Original}"],
        Idempotent = true,
        Proof = "Patroni's dynamic configuration has the values from before the run.",
        Undo = "Not needed: these are your own settings.",
        TimeLimit = timeLimit,
        SyncMode = mode,
    };

    public override IEnumerable<Prerequisite> Needs() => [new PatroniLoginNeeded(Node!)];

    public override async Task<StepState> LookAsync(CancellationToken cancellation)
    {
        var configuration = await Deployment.Patroni.GetConfigurationAsync(Seen, cancellation).ConfigureAwait(false);
        return SyncMode.IsRevertedIn(configuration)
            ? StepState.Done("the settings are as before the run")
            : StepState.NotDone("every standby is still synchronous");
    }

    public override async Task DoAsync(IProgress<OperationMessage>? messages, CancellationToken cancellation)
    {
        var patroni = await RunNodes.ChangePatroniAsync(Node!, cancellation).ConfigureAwait(false);
        await patroni.PatchConfigurationAsync(PatroniJson.Object(SyncMode.Original)!, cancellation)
            .ConfigureAwait(false);
        await this.UntilDoneAsync(TimeSpan.FromSeconds(1), cancellation).ConfigureAwait(false);
    }
}
