using ZabbixDR.Engine.Observation;

namespace ZabbixDR.Engine.Status.SingleServer;

/// <summary>The situation of a single server. No standby has its commits, so its host is what can be lost.</summary>
internal sealed class ServerSituation(DeploymentState state) : Situation(state)
{
    public override string LossWhileHanging => "nothing if it continues";

    /// <summary>What the loss of the database host would cost now; null if its disks were not read.</summary>
    public static string? LossWithHost(DeploymentState state) =>
        state.Readings.Storage.Value?.Loss(state.Primary?.Facts.Value?.Archiver);

    public override string LossNow() => LossWithHost(State) is { } loss
        ? $"if {State.Servers[0]} is lost, {loss}"
        : $"not known: the disks of {State.Servers[0]} were not read";

    protected override IEnumerable<string> SilenceEvidence() => Silent.Select(node => $"{node} does not answer");
}
