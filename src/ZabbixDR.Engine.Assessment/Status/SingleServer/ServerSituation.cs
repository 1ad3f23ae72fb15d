using ZabbixDR.Engine.Recovery.Everything;

namespace ZabbixDR.Engine.Status.SingleServer;

/// <summary>The situation of a single server. No standby has its commits, so its host is what can be lost.</summary>
internal sealed class ServerSituation(DeploymentState state) : Situation(state)
{
    public override string LossWhileHanging => "nothing if it continues";

    public bool IsNewHost { get; private set; }

    /// <summary>What the loss of the database host would cost now; null if its disks were not read.</summary>
    public static string? LossWithHost(DeploymentState state) =>
        state.Readings.Storage.Value?.Loss(state.Primary?.Facts.Value?.Archiver);

    public override string LossNow() => LossWithHost(State) is { } loss
        ? $"if {State.Servers[0]} is lost, {loss}"
        : $"not known: the disks of {State.Servers[0]} were not read";

    // Without an archive or an answer, the other rules say what they see.
    public override async Task ExamineAsync(DeploymentSession deployment, Deadline deadline)
    {
        var name = State.Servers[0].Name;
        if (State.Primary?.HaNodes.Value is null && State.Node(name).State == NodeState.Reachable)
        {
            await deadline.AskAsync(name, "Comparing the host with its archive", ReadAsync).ConfigureAwait(false);
        }

        async Task<ServerSituation> ReadAsync(CancellationToken stop)
        {
            IsNewHost = await RebuildPreview.IsNewHostAsync(deployment, deployment.Nodes.Get(name), stop)
                .ConfigureAwait(false);
            return this;
        }
    }

    protected override IEnumerable<string> SilenceEvidence() => Silent.Select(node => $"{node} does not answer");
}
