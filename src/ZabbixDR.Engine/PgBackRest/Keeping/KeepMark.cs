namespace ZabbixDR.Engine.PgBackRest.Keeping;

/// <summary>
/// The annotations that protect a backup set from expiry. They are stored in the repository's backup.info, and
/// expiry.awk reads them too.
/// </summary>
/// <param name="Until">The end of the protection; null for none.</param>
/// <param name="Reason">The user's reason; null for none.</param>
public sealed record KeepMark(DateTimeOffset? Until, string? Reason)
{
    /// <summary>The annotation with the end of the protection: a time in UTC, a date, or <c>forever</c>.</summary>
    internal const string Key = "zabbixdr-keep";

    /// <summary>
    /// The annotation that a kept set gets before the WAL after it expires. It tells that gap from lost WAL, whatever
    /// the retention is changed to later.
    /// </summary>
    internal const string PastRetentionKey = "zabbixdr-past-retention";

    private const string ReasonKey = "zabbixdr-keep-reason";
    private const string Forever = "forever";
    private const string TimeFormat = "yyyy-MM-dd'T'HH:mm:ss'Z'";

    /// <summary>The annotations that remove a mark. An empty value removes an annotation.</summary>
    internal static IReadOnlyList<(string Key, string Value)> Removal { get; } = [(Key, ""), (ReasonKey, "")];

    internal static IReadOnlyList<(string Key, string Value)> PastRetention { get; } = [(PastRetentionKey, "y")];

    /// <summary>The annotations that set this mark, and replace an earlier one.</summary>
    internal IReadOnlyList<(string Key, string Value)> Annotations =>
    [
        (Key, Until?.UtcDateTime.ToString(TimeFormat, CultureInfo.InvariantCulture) ?? Forever),
        (ReasonKey, Reason ?? ""),
    ];

    /// <summary>"indefinitely", or "until" and the time.</summary>
    internal string Period => PeriodOf(Until);

    internal static string PeriodOf(DateTimeOffset? until) =>
        until is { } time ? $"until {time.UtcDateTime:u}" : "indefinitely";

    /// <summary>The mark of a set; null if it has none, or one that cannot be read.</summary>
    internal static KeepMark? Of(PgBackRestBackup set)
    {
        var (text, reason) = (set.Annotations.GetValueOrDefault(Key), ReasonOf(set));
        return (text, TimeOf(text) ?? EndOfDay(text)) switch
        {
            (Forever, _) => new(null, reason),
            (_, { } until) => new(until, reason),
            _ => null,
        };
    }

    internal static string? ReasonOf(PgBackRestBackup set) => set.Annotations.GetValueOrDefault(ReasonKey);

    /// <summary>The last second in UTC of a date such as 2027-06-30; null for any other text.</summary>
    internal static DateTimeOffset? EndOfDay(string? date) => TimeOf($"{date}T23:59:59Z");

    // .NET 11 also reads 24:00:00, which older runtimes and expiry.awk refuse. All must agree on which sets expire.
    private static DateTimeOffset? TimeOf(string? text) =>
        DateTimeOffset.TryParseExact(
            text, TimeFormat, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal, out var time)
        && time.ToString(TimeFormat, CultureInfo.InvariantCulture) == text
            ? time
            : null;
}
