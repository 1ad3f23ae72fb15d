namespace ZabbixDR.Lab;

/// <summary>What happens to the packets on a slow network link.</summary>
/// <param name="Delay">The time for which each is held.</param>
/// <param name="LossPercent">How many of them are dropped.</param>
/// <param name="IsOfManagementHost">
/// Whether they are those that the management host sends. Otherwise they are those between the sites, each way.
/// </param>
public sealed record LinkDelay(TimeSpan Delay, int LossPercent = 0, bool IsOfManagementHost = false)
{
    /// <summary>Whether they are those that the object store sends instead.</summary>
    public bool IsOfObjectStore { get; init; }

    private string Sender => IsOfObjectStore ? "the object store" : "the management host";

    /// <inheritdoc/>
    public override string ToString() => IsOfManagementHost || IsOfObjectStore
        ? $"from {Sender}: {Delay.TotalMilliseconds} ms, {LossPercent}% lost"
        : $"between sites: {Delay.TotalMilliseconds} ms each way, {LossPercent}% lost";
}
