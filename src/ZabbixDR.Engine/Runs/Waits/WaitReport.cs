namespace ZabbixDR.Engine.Runs.Waits;

/// <summary>What the services behind a wait have done since they were last read.</summary>
/// <param name="HasProgress">Whether they have copied or replayed data.</param>
/// <param name="Errors">The last error of each service that has one, with its unit and node.</param>
/// <param name="IsHopeless">Whether the wait cannot end before somebody fixes one of the errors.</param>
internal sealed record WaitReport(bool HasProgress, IReadOnlyList<string> Errors, bool IsHopeless)
{
    /// <summary>The progress in words, where a service reports it.</summary>
    public string? Activity { get; init; }

    /// <summary>Nothing was seen.</summary>
    public static WaitReport Nothing { get; } = new(false, [], false);
}
