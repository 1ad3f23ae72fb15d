namespace ZabbixDR.Engine.Topology;

/// <summary>The keys below <c>retention</c>, of all repositories or of one.</summary>
internal readonly record struct RetentionSection(
    int? Full, int? Days, int? Diff, int? Weekly, int? Monthly, int? Yearly, bool? Keep)
{
    private const int MostKept = 9999999;
    private const int MostPeriods = 1000;

    public static RetentionSection Read(YamlSection parent)
    {
        if (parent.Section("retention") is not { } section)
        {
            return default;
        }

        var read = new RetentionSection(
            section.Integer("full", 1, MostKept),
            section.Integer("days", 1, MostKept),
            section.Integer("diff", 1, MostKept),
            section.Integer("weekly", 0, MostPeriods),
            section.Integer("monthly", 0, MostPeriods),
            section.Integer("yearly", 0, MostPeriods),
            section.Flag("keep"));
        if (read is { Full: not null, Days: not null })
        {
            section.Error("days", () => $"{section.Path} has full and days. pgBackRest keeps full backups "
                + "either by number or by days: remove one of them.");
        }

        if (read.Keep is false && (read.Weekly > 0 || read.Monthly > 0 || read.Yearly > 0))
        {
            section.Error("keep", () => $"{section.Path} asks for weekly, monthly or yearly backups, and keep: false "
                + "turns those off. Remove one of them.");
        }

        section.RejectOthers();
        return read;
    }

    /// <summary>
    /// Reports a repository that keeps backups and has no limit. Its pgbackrest.conf cannot supply one, because it
    /// must let nothing expire.
    /// </summary>
    public static void RequireLimit(YamlSection section, PgBackRestSettings settings)
    {
        var unlimited = settings.Repositories
            .Where(one => one is { KeepsBackups: true, RetentionFull: null, RetentionDays: null });
        foreach (var repository in unlimited)
        {
            section.Error("retention", () => $"The retention of repository {repository.Number} has keep, weekly, "
                + "monthly or yearly, so it also needs full or days, such as full: 2.");
        }
    }

    public void Write(YamlWriter text)
    {
        var own = this;
        if (own != default)
        {
            text.Section("retention", null, () =>
            {
                text.Value("full", own.Full);
                text.Value("days", own.Days);
                text.Value("diff", own.Diff);
                text.Value("weekly", own.Weekly);
                text.Value("monthly", own.Monthly);
                text.Value("yearly", own.Yearly);
                text.Flag("keep", own.Keep);
            });
        }
    }
}
