using ZabbixDR.Engine.PgBackRest.Config;

namespace ZabbixDR.Engine.PgBackRest.Output;

/// <summary>
/// What pgBackRest's <c>expire</c> removes, or would remove with <c>--dry-run</c>, according to its log
/// (src/command/expire/expire.c).
/// </summary>
/// <param name="Sets">The backup sets, each with the number of its repository.</param>
/// <param name="Wal">The ranges of WAL, as text for display.</param>
internal sealed partial record ExpireReport(
    IReadOnlyList<(int Repository, string Label)> Sets, IReadOnlyList<string> Wal)
{
    /// <summary>The options that pgBackRest lists at its start: those from all sources, without the defaults.</summary>
    public string Options { get; init; } = "";

    /// <summary>Whether pgBackRest has found a set that backup.info lacks, and so info does not list.</summary>
    public bool HasUnlistedSet { get; init; }

    /// <summary>Reads the lines that pgBackRest logged at level info.</summary>
    public static ExpireReport Read(IEnumerable<string> lines)
    {
        var sets = new List<(int, string)>();
        var wal = new List<string>();
        var texts = lines.Select(ConsoleLine.Read).OfType<ConsoleLine>().Select(line => line.Text).ToList();
        foreach (var text in texts)
        {
            if (Expired().Match(text) is { Success: true } set)
            {
                sets.AddRange(set.Groups["labels"].Value.Split(", ").Select(label => (Number(set), label)));
            }
            else if (Removed().Match(text) is { Success: true } span)
            {
                var (start, stop, archive) = (span.Groups["start"], span.Groups["stop"], span.Groups["archive"]);
                wal.Add($"WAL {start} to {stop} of {archive} in repository {Number(span)}");
            }
        }

        return new ExpireReport([.. sets.OrderBy(set => set)], wal)
        {
            Options = texts.Find(text => text.Contains("command begin", StringComparison.Ordinal)) ?? "",
            HasUnlistedSet = texts.Exists(text => text.Contains("added to backup.info", StringComparison.Ordinal)),
        };
    }

    public bool HasWalRetention(int repository) => OptionOf(repository, "archive") is not null;

    /// <summary>The retention that pgBackRest has applied.</summary>
    public Retention RetentionOf(int repository)
    {
        var retention = Retention.Of(name => OptionOf(repository, name));
        return HasWalRetention(repository) ? retention : retention with { Archive = null };
    }

    private string? OptionOf(int repository, string name) => Options.Split(' ')
        .LastOrDefault(word => word.StartsWith($"--repo{repository}-retention-{name}=", StringComparison.Ordinal))
        ?.Split('=')[1];

    private static int Number(Match match) =>
        int.Parse(match.Groups["repo"].ValueSpan, NumberStyles.None, CultureInfo.InvariantCulture);

    // "expire full backup set A, B", "expire diff backup A", "expire time-based backup …", "expire adhoc backup …".
    // With --dry-run a prefix says so.
    [GeneratedRegex(@"repo(?<repo>\d{1,3}): expire [a-z-]+ backup (?:set )?(?<labels>\d{8}-\d{6}F\S*(?:, \S+)*)$")]
    private static partial Regex Expired();

    [GeneratedRegex(@"repo(?<repo>\d{1,3}): (?<archive>\S+) remove archive, "
        + @"start = (?<start>[0-9A-F]+), stop = (?<stop>[0-9A-F]+)$")]
    private static partial Regex Removed();
}
