using ZabbixDR.Engine.Recovery.Steps.Postgres;
using ZabbixDR.Engine.Runs.Journals;
using ZabbixDR.Engine.Runs.Plans;

namespace ZabbixDR.Engine.Recovery.Steps.History;

/// <summary>The kept data from which history is carried, and which of its values are meant.</summary>
/// <param name="Path">The data directory.</param>
/// <param name="Run">The run that kept it.</param>
/// <param name="Target">The time to which the database in use was recovered.</param>
internal sealed record HistorySource(string Node, string Path, string Run, DateTimeOffset Target)
{
    // A value can arrive long after its time. Proxies are commonly set to hold theirs for a day, and can hold them
    // for 720 hours (ProxyOfflineBuffer).
    private static readonly TimeSpan s_late = TimeSpan.FromDays(1), s_latest = TimeSpan.FromHours(720);

    /// <summary>The time of the earliest value, if the user has named one.</summary>
    public DateTimeOffset? Since { get; init; }

    /// <summary>The time from which values are always compared.</summary>
    public DateTimeOffset After => Since ?? Target - s_late;

    /// <summary>How far back the comparison follows a backlog that was delivered after the target.</summary>
    public DateTimeOffset Earliest => Since ?? Target - s_latest;

    /// <summary>Patterns of the items to leave out, as /HOST/KEY.</summary>
    public IReadOnlyList<string> Excluded { get; init; } = [];

    /// <summary>The time that a point-in-time recovery has reached; null if no journal of one is found.</summary>
    public static async Task<DateTimeOffset?> FindTargetAsync(
        DeploymentSession deployment, string run, CancellationToken cancellation)
    {
        var (histories, _) = await KnownRuns.ReadAsync(deployment, cancellation, choose: KnownRuns.Named(run))
            .ConfigureAwait(false);
        if (histories.FirstOrDefault(one => one.Plan.Id == run) is not { } history)
        {
            return null;
        }

        var reached = PointInTimeFacts.Of(history.Describe()).GetValueOrDefault(PointInTimeFacts.ReachedTime);
        var set = (history.Plan.Request as RecoveryRequest)?.SetOf(history.Plan);
        return PointInTimeFacts.Time(reached) ?? (set is null ? null : EarliestStartOf(set));
    }

    /// <summary>For a recovery that replayed no commit. A label has the time of its host's zone.</summary>
    internal static DateTimeOffset EarliestStartOf(string label) => new(
        DateTime.ParseExact(label.Split('_')[^1][..^1], "yyyyMMdd-HHmmss", CultureInfo.InvariantCulture),
        TimeSpan.FromHours(14));
}
