namespace ZabbixDR.Engine.Checks.Trials;

/// <summary>Why a connection is not tried.</summary>
internal sealed record NotTried(string Reason, CheckCause? Cause = null, string? Node = null)
{
    public static implicit operator NotTried?(string? reason) => reason is null ? null : new(reason);

    public static NotTried Silent(string node) => new($"{node} does not answer", CheckCause.NotTried, node);

    public static NotTried? Of(DrException? failure) =>
        failure is null ? null : new(failure.Finding, CheckCauses.Of(failure), failure.Node);

    public override string ToString() => Reason;
}
