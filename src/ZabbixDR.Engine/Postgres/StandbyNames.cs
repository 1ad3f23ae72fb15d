namespace ZabbixDR.Engine.Postgres;

/// <summary>A value of synchronous_standby_names (replication/syncrep_gram.y).</summary>
/// <param name="Needed">The number of standbys that a commit waits for.</param>
/// <param name="Names">The standbys that count. An asterisk stands for each.</param>
internal sealed partial record StandbyNames(int Needed, IReadOnlyList<string> Names)
{
    public static StandbyNames Parse(string text)
    {
        var list = Counted().Match(text);
        string[] names =
        [
            .. Name().Matches(list.Success ? list.Groups[2].Value : text).Select(
                name => name.Value is ['"', .. var inner, '"'] ? inner.Replace("\"\"", "\"") : name.Value),
        ];
        var needed = list.Success ? int.Parse(list.Groups[1].Value, CultureInfo.InvariantCulture) : 1;
        return new(names.Length == 0 ? 0 : needed, names);
    }

    /// <summary>Whether commits go on with standbys of these application names.</summary>
    public bool AreMetBy(IEnumerable<string> standbys) =>
        standbys.Count(name => Names.Contains("*") || Names.Contains(name, StringComparer.OrdinalIgnoreCase)) >= Needed;

    [GeneratedRegex(@"^\s*(?:(?:ANY|FIRST)\s+)?([0-9]{1,4})\s*\((.*)\)\s*$", RegexOptions.IgnoreCase)]
    private static partial Regex Counted();

    [GeneratedRegex("""  "(?:[^"]|"")*" | [^\s,"]+  """, RegexOptions.IgnorePatternWhitespace)]
    private static partial Regex Name();
}
