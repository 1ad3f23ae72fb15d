namespace ZabbixDR.Engine.Status;

/// <summary>What an operator does after a loss.</summary>
/// <param name="Text">A command, or a sentence.</param>
/// <param name="Recovery">The recovery that the command starts, whose plan can be tried beforehand.</param>
internal sealed record Advice(string Text, AdvisedRecovery Recovery)
{
    public static implicit operator Advice(string text) => new(text, AdvisedRecovery.None);
}

internal enum AdvisedRecovery
{
    None,
    Failover,
    QuorumRepair,
    HostRebuild,
    ClusterRebuild,
}
