namespace ZabbixDR.Engine.PgBackRest.Keeping;

/// <summary>
/// The retention that was installed for a repository that keeps backups. It is an annotation of the full sets, which
/// expiry.awk reads too. An installation replaces every copy, and each copy counts until then. So neither an
/// interruption nor a wrong clock can shorten the retention.
/// </summary>
/// <param name="Text">The value, such as <c>version=1,full=2,monthly=12</c>.</param>
internal sealed partial record RetentionRecord(string Text)
{
    public const string Key = "zabbixdr-retention";

    private const string Version = "version=1,";

    /// <summary>False for a damaged record and for one of a later version. No expiry satisfies it.</summary>
    public bool IsReadable => Form().IsMatch(Text);

    public IReadOnlyList<(string Key, string Value)> Annotations => [(Key, Text)];

    /// <summary>The record of a repository's settings; null if it keeps no backups.</summary>
    public static RetentionRecord? Of(RepositorySettings repository) =>
        repository.KeepsBackups ? new(Version + LimitsOf(repository)) : null;

    public static RetentionRecord? Of(PgBackRestBackup set) =>
        set.Annotations.TryGetValue(Key, out var text) ? new(text) : null;

    /// <summary>The different records in a repository, that of the newest set first.</summary>
    public static IReadOnlyList<RetentionRecord> In(IEnumerable<PgBackRestBackup> sets, int repository) =>
        [.. sets.Where(set => set.Repository == repository).Reverse().Select(Of).OfType<RetentionRecord>().Distinct()];

    /// <summary>A record that asks for more than the settings keep; null if there is none.</summary>
    public static RetentionRecord? Exceeding(RepositorySettings repository, IEnumerable<PgBackRestBackup> sets) =>
        In(sets, repository.Number).FirstOrDefault(record => record.Exceeds(Of(repository)));

    /// <summary>The limits as one word, such as <c>full=2,monthly=12</c>.</summary>
    public static string LimitsOf(RepositorySettings repository)
    {
        (string Name, int? Count)[] limits =
        [
            ("full", repository.RetentionFull), ("days", repository.RetentionDays),
            ("diff", repository.RetentionDiff), ("weekly", repository.RetentionWeekly),
            ("monthly", repository.RetentionMonthly), ("yearly", repository.RetentionYearly),
        ];
        return string.Join(',', limits.Where(one => one.Count > 0).Select(one => $"{one.Name}={one.Count}"));
    }

    /// <summary>The settings in the words of the topology file.</summary>
    public static string Describe(RepositorySettings repository) => Of(repository)?.ToString() ?? "one without keep";

    /// <summary>The set that needs a copy before others are removed: the newest full one that stays.</summary>
    /// <param name="sets">All sets, oldest first.</param>
    /// <param name="repository">The repository's number.</param>
    /// <param name="going">The label of a set that is about to be removed.</param>
    public static (PgBackRestBackup Set, RetentionRecord Record)? ToCopy(
        IReadOnlyList<PgBackRestBackup> sets, int? repository, string? going = null)
    {
        var newest = sets.LastOrDefault(
            set => set.Repository == repository && set.Type == PgBackRestBackupType.Full && set.Label != going);
        return newest is not null && Of(newest) is null && In(sets, newest.Repository) is [var record, ..]
            ? (newest, record)
            : null;
    }

    /// <summary>A limit, such as yearly; 0 if there is none.</summary>
    public int Limit(string name) => !IsReadable ? 0 : Text.Split(',').Select(word => word.Split('='))
        .Where(pair => pair[0] == name).Select(pair => int.Parse(pair[1], CultureInfo.InvariantCulture))
        .LastOrDefault();

    public override string ToString() => IsReadable
        ? $"{{ {Text[Version.Length..].Replace(",", ", ", StringComparison.Ordinal)} }}"
            .Replace("=", ": ", StringComparison.Ordinal)
        : $"the unreadable '{SafeText.Of(Text)}'";

    // Either of full and days can keep more than the other, so a change between them counts. Without diff, all
    // differential backups stay.
    private bool Exceeds(RetentionRecord? other) => other is null || !IsReadable
        || Array.Exists(["full", "days", "weekly", "monthly", "yearly"], name => other.Limit(name) < Limit(name))
        || (other.Limit("diff") > 0 && (Limit("diff") == 0 || other.Limit("diff") < Limit("diff")));

    [GeneratedRegex(@"^version=1(,(full|days|diff|weekly|monthly|yearly)=[1-9][0-9]{0,6})+\z")]
    private static partial Regex Form();
}
