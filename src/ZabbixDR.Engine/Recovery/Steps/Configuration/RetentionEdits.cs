using ZabbixDR.Engine.PgBackRest.Config;

namespace ZabbixDR.Engine.Recovery.Steps.Configuration;

/// <summary>Edits pgBackRest's files so that they keep at least as much as some retentions. All else stays.</summary>
internal static class RetentionEdits
{
    public static (string Name, string Value)[] OptionsOf(int repository, Retention retention) =>
    [
        ($"repo{repository}-retention-full", $"{retention.Full ?? retention.Days ?? Retention.Unlimited}"),
        ($"repo{repository}-retention-full-type", retention.Days is null ? "count" : "time"),
        ($"repo{repository}-retention-diff", $"{retention.Diff ?? Retention.Unlimited}"),
    ];

    /// <summary>The files that must change, with their new texts.</summary>
    public static IReadOnlyList<(string Path, string Text)> Of(
        PgBackRestSources sources, string stanza, IEnumerable<RetentionFloor> floors)
    {
        var whole = ConfigurationText.Parse(sources.Whole ?? "");
        var limits = (
            from own in floors.GroupBy(floor => floor.Repository)
            from command in Retention.Commands
            let found = Retention.In(whole, stanza, own.Key, command)
            from option in Changes(own.Key, found, RetentionFloor.Raise(found, own.Key, own))
            let section = whole.SectionInEffect(stanza, command, option.Name)
            where section is not null
            select (Section: section, option.Name, option.Value)).ToList();
        var edits = new List<(string, string)>();
        foreach (var (path, old) in sources.Included.Prepend((sources.Path, sources.Main ?? "")))
        {
            // pgBackRest refuses an option that is set in two files, so each one changes where it is.
            var text = ConfigurationText.Parse(old);
            var own = limits.FindAll(limit => text.Find(limit.Section, limit.Name) is not null);
            foreach (var (section, name, value) in own)
            {
                if (value is null)
                {
                    text.Remove(section, name);
                }
                else
                {
                    text.Set(section, name, value);
                }
            }

            edits.AddRange(own.Count > 0 ? [(path, $"{text}")] : []);
        }

        return edits;
    }

    // Without a retention of its own, the WAL stays as long as its backups.
    private static IEnumerable<(string Name, string? Value)> Changes(int repository, Retention found, Retention raised)
    {
        string[] ofWal = found.Archive == raised.Archive ? [] : ["archive", "archive-type"];
        return OptionsOf(repository, raised).Except(OptionsOf(repository, found))
            .Select(option => (option.Name, (string?)option.Value))
            .Concat(ofWal.Select(name => ($"repo{repository}-retention-{name}", (string?)null)));
    }
}
