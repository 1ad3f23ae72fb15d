namespace ZabbixDR.Engine.Recovery.Steps.Postgres;

/// <summary>The names of the facts that the steps of a point-in-time recovery record for its result.</summary>
internal static class PointInTimeFacts
{
    /// <summary>The later time that the user has chosen after a look at the data.</summary>
    public const string LaterTarget = "laterTarget";

    /// <summary>Where PostgreSQL stopped, in the words of its log.</summary>
    public const string Stop = "stop";

    /// <summary>The commit time of the last replayed transaction, in UTC.</summary>
    public const string ReachedTime = "reachedTime";

    /// <summary>The position of the last replayed WAL record.</summary>
    public const string ReachedLsn = "reachedLsn";

    /// <summary>The new timeline: first that of the recovery, then the one that Patroni's promotion started.</summary>
    public const string Timeline = "timeline";

    /// <summary>The history that was carried over, as JSON.</summary>
    public const string History = "history";

    /// <summary>Is there if the old data has no history to carry over.</summary>
    public const string NoLaterValues = "noLaterValues";

    /// <summary>Why it was not carried over.</summary>
    public const string HistoryFailure = "historyFailure";

    /// <summary>Is there if that failure was a crash of the server in use.</summary>
    public const string HistoryCrash = "historyCrash";

    /// <summary>The prefix of the facts about the content of the recovered database.</summary>
    public const string Check = "check.";

    /// <summary>The label of the full backup at the end.</summary>
    public const string Backup = "backup";

    /// <summary>The facts of all steps. A later step may record a newer value.</summary>
    public static Dictionary<string, string> Of(DrRun run) => run.Steps.SelectMany(step => step.Facts)
        .GroupBy(fact => fact.Key, StringComparer.Ordinal)
        .ToDictionary(fact => fact.Key, fact => fact.Last().Value, StringComparer.Ordinal);

    /// <summary>Reads a fact that is a time.</summary>
    public static DateTimeOffset? Time(string? text) =>
        text is null ? null : DateTimeOffset.Parse(text, CultureInfo.InvariantCulture).ToUniversalTime();
}
