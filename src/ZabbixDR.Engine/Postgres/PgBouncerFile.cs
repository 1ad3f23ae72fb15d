namespace ZabbixDR.Engine.Postgres;

/// <summary>pgbouncer.ini with the files that it includes. The last value of a setting counts.</summary>
internal sealed partial class PgBouncerFile
{
    private const int DeepestInclude = 10;
    private readonly Dictionary<(string Section, string Name), string> _values = [];
    private readonly List<string> _errors = [];
    private readonly List<(string Section, string Name, string Value, string Place)> _lines = [];
    private string? _section;

    private PgBouncerFile()
    {
    }

    /// <summary>The lines that PgBouncer cannot parse. Their text is left out, since it may have a password.</summary>
    public IReadOnlyList<string> SyntaxErrors => _errors;

    /// <summary>All settings, with those that a later line overrides: PgBouncer must accept them too.</summary>
    public IReadOnlyList<(string Section, string Name, string Value, string Place)> Lines => _lines;

    /// <summary>The names in the section [pgbouncer].</summary>
    public IEnumerable<string> Names => _values.Keys.Where(key => key.Section == "pgbouncer").Select(key => key.Name);

    /// <summary>A setting of the section [pgbouncer]; null if it is not set or empty.</summary>
    public string? this[string name] => _values.GetValueOrDefault(("pgbouncer", name)) is [_, ..] value ? value : null;

    /// <summary>Reads the files; null if the main file does not exist.</summary>
    public static async Task<PgBouncerFile?> ReadAsync(string path, Func<string, Task<string?>> readFile)
    {
        var file = new PgBouncerFile();
        return await file.TakeAsync(path, readFile, 0).ConfigureAwait(false) ? file : null;
    }

    /// <summary>The connection parameters of a database, or of the fallback; null if there is neither.</summary>
    public IReadOnlyDictionary<string, string>? Database(string name)
    {
        var text = _values.GetValueOrDefault(("databases", name)) ?? _values.GetValueOrDefault(("databases", "*"));
        return text is null ? null : Parameters(text);
    }

    public static Dictionary<string, string> Parameters(string entry) =>
        Parameter().Matches(entry).GroupBy(found => found.Groups["name"].Value).ToDictionary(
            same => same.Key, same => same.Last().Groups["value"].Value.Replace("''", "'", StringComparison.Ordinal));

    /// <summary>Whether an entry has nothing but pairs of a name and a value that is not empty.</summary>
    public static bool IsWellFormed(string entry) =>
        string.IsNullOrWhiteSpace(Parameter().Replace(entry, "")) && !Parameters(entry).ContainsValue("");

    private async Task<bool> TakeAsync(string path, Func<string, Task<string?>> readFile, int depth)
    {
        var text = await readFile(path).ConfigureAwait(false);
        var number = 0;
        foreach (var line in (text ?? "").Split('\n').Select(line => line.Trim()))
        {
            var place = $"line {++number} of {path}";
            if (!line.StartsWith("%include", StringComparison.Ordinal))
            {
                Take(line, place);
            }
            else if (line["%include".Length..].Trim() is ['/', ..] included && (depth == DeepestInclude
                || !await TakeAsync(included, readFile, depth + 1).ConfigureAwait(false)))
            {
                _errors.Add($"{place} includes {SafeText.Of(included)}, which cannot be loaded");
            }
        }

        return text is not null;
    }

    private void Take(string line, string place)
    {
        if (line is "" or ['#' or ';', ..])
        {
            return;
        }

        if (line is ['[', ..] && line.Contains(']', StringComparison.Ordinal))
        {
            _section = line[1..].Split(']')[0];
            if (_section is not ("pgbouncer" or "databases" or "users" or "peers"))
            {
                _errors.Add($"{place} begins an unknown section");
            }
        }
        else if (_section is not null && Setting().Match(line) is { Success: true } found)
        {
            var (name, value) = (found.Groups["name"].Value, SafeText.Of(found.Groups["value"].Value));
            _values[(_section, name)] = value;
            _lines.Add((_section, name, value, place));
        }
        else
        {
            _errors.Add($"{place} is not a setting in a section");
        }
    }

    [GeneratedRegex("""^(?:(?<name>[\w.*-]+)|"(?<name>.*?)"|'(?<name>.*?)')\s*=\s*(?<value>.*)$""")]
    private static partial Regex Setting();

    [GeneratedRegex(@"(?<name>\w+)\s*=\s*(?:'(?<value>(?:[^']|'')*)'|(?<value>\S*))")]
    private static partial Regex Parameter();
}
