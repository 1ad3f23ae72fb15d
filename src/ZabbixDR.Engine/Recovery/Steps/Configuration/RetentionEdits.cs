using ZabbixDR.Engine.PgBackRest.Config;

namespace ZabbixDR.Engine.Recovery.Steps.Configuration;

/// <summary>Edits pgBackRest's files so that it removes no set of some repositories. All else stays.</summary>
internal static class RetentionEdits
{
    private static readonly string[] s_commands = ["backup", "expire"];

    public static (string Name, string Value)[] OptionsOf(int repository) =>
    [
        ($"repo{repository}-retention-full", $"{Retention.Guard.Full}"),
        ($"repo{repository}-retention-full-type", "count"),
        ($"repo{repository}-retention-diff", $"{Retention.Guard.Diff}"),
    ];

    /// <summary>The files that must change, with their new texts.</summary>
    public static IReadOnlyList<(string Path, string Text)> Of(
        PgBackRestSources sources, string stanza, IEnumerable<int> repositories)
    {
        var whole = ConfigurationText.Parse(sources.Whole ?? "");
        var options = repositories
            .Where(number => s_commands.Any(command => Retention.In(whole, stanza, number, command).RemovesSets))
            .SelectMany(OptionsOf);
        var limits = (
            from option in options
            from command in s_commands
            let section = whole.SectionInEffect(stanza, command, option.Name)
            where section is not null
            select (Section: section, option.Name, option.Value)).ToList();
        var edits = new List<(string, string)>();
        foreach (var (path, old) in sources.Included.Prepend((sources.Path, sources.Main ?? "")))
        {
            // pgBackRest refuses an option that is set in two files, so each one changes where it is.
            var text = ConfigurationText.Parse(old);
            var own = limits.FindAll(limit => text.Find(limit.Section, limit.Name) is not null);
            own.ForEach(limit => text.Set(limit.Section, limit.Name, limit.Value));
            edits.AddRange(own.Count > 0 ? [(path, $"{text}")] : []);
        }

        return edits;
    }
}
