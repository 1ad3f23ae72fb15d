namespace ZabbixDR.Engine;

/// <summary>
/// What has caused an error, for code that reacts to it. Messages are reworded over time, so no code may read them.
/// </summary>
internal abstract record ErrorCause
{
    /// <summary>There is no SSH login on a node.</summary>
    /// <param name="IsSilent">Whether the node does not answer at all.</param>
    internal sealed record NoSshLogin(bool IsSilent) : ErrorCause;

    /// <summary>The archived WAL ends before the recovery target.</summary>
    internal sealed record TargetAfterWal : ErrorCause;
}
