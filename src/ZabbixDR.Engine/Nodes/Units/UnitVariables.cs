namespace ZabbixDR.Engine.Nodes.Units;

/// <summary>Reads environment variables as systemd.exec(5) describes them. The last assignment counts.</summary>
internal static partial class UnitVariables
{
    /// <summary>Reads the property <c>Environment</c> as <c>systemctl show</c> prints it.</summary>
    /// <param name="property">
    /// The assignments, separated by blanks. One that has a blank, or a bracket as in an IPv6 address, is in quotes.
    /// </param>
    public static Dictionary<string, string> OfProperty(string property) =>
        Assignments(Words().Matches(property).Select(word => word.Groups["quoted"] is { Success: true } quoted
            ? Escaped().Replace(quoted.Value, "$1")
            : word.Value));

    /// <summary>Reads an environment file.</summary>
    /// <param name="text">One assignment a line. The value may be in quotes.</param>
    public static Dictionary<string, string> OfFile(string text) => Assignments(text.Split('\n')
        .Select(line => line.Trim()).Where(line => line is [not ('#' or ';'), ..]));

    private static Dictionary<string, string> Assignments(IEnumerable<string> texts) => texts
        .Select(text => text.Split('=', 2))
        .Where(parts => parts.Length == 2)
        .GroupBy(parts => parts[0].Trim(), parts => parts[1].Trim().Trim('"', '\''), StringComparer.Ordinal)
        .ToDictionary(same => same.Key, same => same.Last(), StringComparer.Ordinal);

    [GeneratedRegex("\"(?<quoted>(?:[^\"\\\\]|\\\\.)*)\"|\\S+")]
    private static partial Regex Words();

    [GeneratedRegex(@"\\(.)")]
    private static partial Regex Escaped();
}
