namespace ZabbixDR.Engine.PgBackRest.Config;

/// <summary>Sets the topology's options in an existing pgbackrest.conf, where pgBackRest takes them from.</summary>
internal static class ConfigurationMerge
{
    private const string Level = "compress-level";
    private const string Type = "compress-type";

    /// <summary>The main file with these options in effect for a stanza.</summary>
    /// <param name="main">The text of the main file.</param>
    /// <param name="included">The text of the included files, which are not changed.</param>
    /// <param name="entries">The options.</param>
    public static ConfigurationText Of(
        string main, string included, string stanza, IReadOnlyList<ConfigurationEntry> entries)
    {
        var text = ConfigurationText.Parse(main);
        ConfigurationText All() => ConfigurationText.Parse($"{text}{included}");
        var before = All();

        // Each algorithm has its own range of levels, and pgBackRest refuses a level outside of it.
        if (Stated(entries, Type) is { } type && type != CompressionOf(before, stanza) && Stated(entries, Level) is null
            && before.SectionInEffect(stanza, null, Level) is { } section)
        {
            text.Remove(section, Level);
        }

        foreach (var entry in entries.Where(entry => !ChangesCompression(entry, entries, before, stanza)))
        {
            foreach (var command in entry.Commands)
            {
                var all = All();
                if (!entry.IsMetBy(all.InEffect(stanza, command, entry.Name)))
                {
                    var isOwn = IsOfOneStanza(entry, entries, before, stanza);
                    text.Set(SectionFor(entry, all, stanza, command, isOwn), entry.Name, entry.Value);
                }
            }
        }

        // A server that has got another number must not stay under its old one: pgBackRest would find two primaries.
        var moved = ServerEntry.In(text, stanza).Where(server => Stated(entries, $"pg{server.Number}-path") is null
            && entries.Any(entry => entry.Section == stanza && entry.Value == server.Host));
        foreach (var server in moved)
        {
            var options = text.Options.Where(option => option.Name.Split('-')[0] == $"pg{server.Number}").ToList();
            options.ForEach(option => text.Remove(stanza, option.Name));
        }

        return text;
    }

    private static string? Stated(IReadOnlyList<ConfigurationEntry> entries, string name) =>
        entries.FirstOrDefault(entry => entry.Name == name && !entry.IsDefault)?.Value;

    // A default must not give the host's own compression options another meaning.
    private static bool ChangesCompression(
        ConfigurationEntry entry, IReadOnlyList<ConfigurationEntry> entries, ConfigurationText host, string stanza)
    {
        bool Has(string name) => host.Options.Any(option => option.Name == name);
        var isTypeOfHost = Stated(entries, Type) is null
            && (host.InEffect(stanza, null, Type) is not null || Has("compress") || Has(Level)
                || host.Stanzas.Contains(stanza));
        return entry is { IsDefault: true, Name: Type or Level } && isTypeOfHost
            && CompressionOf(host, stanza) != "zst";
    }

    // The deprecated compress=n counts only without compress-type (src/config/load.c).
    private static string CompressionOf(ConfigurationText text, string stanza) =>
        text.InEffect(stanza, null, Type) ?? (text.InEffect(stanza, null, "compress") == "n" ? "none" : "gz");

    // Other stanzas inherit from [global]. Another location or passphrase there would stop their archiving, and a
    // retention would expire their backups. But a new login for the same bucket is needed by all of them.
    private static bool IsOfOneStanza(
        ConfigurationEntry entry, IReadOnlyList<ConfigurationEntry> entries, ConfigurationText host, string stanza)
    {
        var repository = entry.Name.Split('-')[0];
        var isSameBucket = entries
            .Where(one => one.Name == $"{repository}-s3-bucket" || one.Name == $"{repository}-s3-endpoint")
            .All(one => one.IsMetBy(host.InEffect(stanza, null, one.Name)));
        var isLogin = entry.Name == $"{repository}-s3-key" || entry.Name == $"{repository}-s3-key-secret";
        return repository.StartsWith("repo", StringComparison.Ordinal) && !(isLogin && isSameBucket);
    }

    private static string SectionFor(
        ConfigurationEntry entry, ConfigurationText all, string stanza, string? command, bool isOwn)
    {
        var section = all.SectionInEffect(stanza, command, entry.Name) ?? entry.Section;
        var isShared = section.Split(':')[0] == ConfigurationText.Global && all.Stanzas.Any(other => other != stanza);
        return isShared && isOwn ? stanza : section;
    }
}
