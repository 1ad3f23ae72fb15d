namespace ZabbixDR.Engine.Status;

/// <summary>What an operator does after a loss.</summary>
/// <param name="Sentence">What to do, if no single command does it.</param>
/// <param name="Command">The command to run; null if there is a sentence.</param>
/// <param name="Recovery">The recovery that the command starts, whose plan can be tried beforehand.</param>
internal sealed record Advice(string? Sentence, AdvisedCommand? Command, AdvisedRecovery Recovery)
{
    public Advice(AdvisedCommand command, AdvisedRecovery recovery)
        : this(null, command, recovery)
    {
    }

    public static implicit operator Advice(string sentence) => new(sentence, null, AdvisedRecovery.None);

    public static implicit operator Advice(AdvisedCommand command) => new(command, AdvisedRecovery.None);

    public override string ToString() => Sentence ?? $"{Command}";
}

internal enum AdvisedRecovery
{
    None,
    Failover,
    QuorumRepair,
    HostRebuild,
    ClusterRebuild,
}
