namespace ZabbixDR.Engine.Runs.Waits;

/// <summary>A service that must work before a wait can end.</summary>
/// <param name="Role">The role that it has there; null if <see cref="Unit"/> names the service.</param>
/// <param name="HasAlternative">Whether another service of the wait may work instead.</param>
internal sealed record AwaitedService(string Node, NodeRole? Role, bool HasAlternative = false)
{
    public string? Unit { get; init; }

    /// <summary>Whether the wait is for a server to become the primary. It then needs no stream from another.</summary>
    public bool IsPromoted { get; init; }
}
