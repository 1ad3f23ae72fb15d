namespace ZabbixDR.Engine.PgBackRest.Config;

/// <summary>
/// The text of a pgbackrest.conf. Setting one option leaves everything else as it is: comments, order, blank lines.
/// The format is that of src/common/ini.c: lines are trimmed, comments begin with #, section names are in brackets.
/// An option with a deprecated name is found under its current one.
/// </summary>
internal sealed class ConfigurationText
{
    /// <summary>The section that applies to all stanzas.</summary>
    public const string Global = "global";

    private readonly List<string> _lines;
    private List<(string, string, string)>? _options;

    private ConfigurationText(List<string> lines) => _lines = lines;

    /// <summary>Reads a text.</summary>
    public static ConfigurationText Parse(string text) =>
        new([.. text.TrimEnd('\n').Split('\n').Where((line, index) => index > 0 || line.Length > 0)]);

    /// <summary>The options in the order of the text. An option that is set twice is listed twice.</summary>
    public IReadOnlyList<(string Section, string Name, string Value)> Options => _options ??= [.. ReadOptions()];

    /// <summary>The stanzas that have options. [main:archive-push] has those of one command for stanza main.</summary>
    public IReadOnlyList<string> Stanzas =>
    [
        .. Options.Select(option => option.Section).Distinct()
            .Where(section => section != Global && !section.Contains(':', StringComparison.Ordinal)),
    ];

    /// <summary>Whether a stanza is set up with a repository. A package's sample file has no stanza.</summary>
    public bool HasRepository(string stanza, int repository) => Options.Any(option => option.Section == stanza)
        && (repository == 1 || RepositoriesOf(stanza).Contains($"repo{repository}"));

    /// <summary>The prefixes of the repositories for which a stanza has options, such as repo2.</summary>
    public IEnumerable<string> RepositoriesOf(string stanza) => Options
        .Where(option => option.Section.Split(':')[0] is var scope && (scope == stanza || scope == Global))
        .Select(option => option.Name.Split('-')[0]).Where(prefix => prefix is ['r', 'e', 'p', 'o', _, ..]).Distinct();

    /// <summary>The value that a command uses; null if the option is not set for it.</summary>
    /// <param name="command">The command; null for one without a section of its own.</param>
    /// <param name="name">The option.</param>
    public string? InEffect(string stanza, string? command, string name) =>
        SectionInEffect(stanza, command, name) is { } section ? Find(section, name) : null;

    /// <summary>The section that <see cref="InEffect"/> takes its value from.</summary>
    public string? SectionInEffect(string stanza, string? command, string name) =>
        OptionNames.SectionsOf(name, stanza, command)
            .Intersect(Options.Where(option => option.Name == name).Select(option => option.Section))
            .FirstOrDefault();

    /// <summary>An option's value in one section; null if it is not set there.</summary>
    public string? Find(string section, string name) =>
        Options.LastOrDefault(option => option.Section == section && option.Name == name).Value;

    /// <summary>
    /// Sets an option in place, or adds it at the end of its section. A new section is added at the end.
    /// </summary>
    public void Set(string section, string name, string value) => Write(section, name, value, replaces: true);

    /// <summary>Adds a line even if the option is set already, as the values of a list need it.</summary>
    public void Add(string section, string name, string value) => Write(section, name, value, replaces: false);

    private void Write(string section, string name, string value, bool replaces)
    {
        _options = null;
        var (current, end) = ("", -1);
        for (var index = 0; index < _lines.Count; index++)
        {
            current = SectionOf(_lines[index]) ?? current;
            if (current != section)
            {
                continue;
            }

            if (replaces && OptionOf(_lines[index]) is { } option && option.Name == name)
            {
                _lines[index] = $"{name}={value}";
                return;
            }

            end = _lines[index].Trim().Length > 0 ? index : end;
        }

        if (end < 0)
        {
            _lines.AddRange(_lines.Count > 0 ? ["", $"[{section}]"] : [$"[{section}]"]);
            end = _lines.Count - 1;
        }

        _lines.Insert(end + 1, $"{name}={value}");
    }

    public void Remove(string section, string name)
    {
        var current = "";
        _lines.RemoveAll(line => (current = SectionOf(line) ?? current) == section && OptionOf(line)?.Name == name);
        _options = null;
    }

    /// <summary>The lines that only one of the two texts has, for display: secrets are masked.</summary>
    public IReadOnlyList<string> DifferenceTo(ConfigurationText other) =>
    [
        .. Missing(_lines, other._lines).Select(line => $"- {Masked(line)}"),
        .. Missing(other._lines, _lines).Select(line => $"+ {Masked(line)}"),
    ];

    public override string ToString() => string.Concat(_lines.Select(line => line + "\n"));

    private IEnumerable<(string, string, string)> ReadOptions()
    {
        var section = "";
        foreach (var line in _lines)
        {
            section = SectionOf(line) ?? section;
            if (OptionOf(line) is { } option)
            {
                yield return (section, option.Name, option.Value);
            }
        }
    }

    private static List<string> Missing(List<string> from, List<string> there)
    {
        var left = there.Select(line => line.Trim()).ToList();
        return from.Where(line => line.Trim().Length > 0 && !left.Remove(line.Trim())).ToList();
    }

    // Comments are masked too: they may hold an old passphrase.
    private static string Masked(string line) =>
        line.Trim().Split('=', 2) is [var name, _] && PgBackRestFile.IsSecret(name.TrimEnd())
            ? $"{name.TrimEnd()}=(secret)"
            : line.Trim();

    private static string? SectionOf(string line) => line.Trim() is ['[', .. var name, ']'] ? name : null;

    private static (string Name, string Value)? OptionOf(string line) =>
        line.Trim() is [not ('#' or '['), ..] text && text.Split('=', 2) is [var name, var value]
            ? (OptionNames.Current(name.Trim()), value.Trim())
            : null;
}
