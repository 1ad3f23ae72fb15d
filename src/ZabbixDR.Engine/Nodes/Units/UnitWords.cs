namespace ZabbixDR.Engine.Nodes.Units;

/// <summary>Reads and writes the words of a command in a unit (systemd.service(5), "Command lines").</summary>
internal static partial class UnitWords
{
    /// <summary>Splits a line at blanks outside quotes, and removes quotes and escapes.</summary>
    public static IEnumerable<string> Split(string line) => Word().Matches(line).Select(word =>
        string.Concat(word.Groups["part"].Captures.Select(part => Escaped().Replace(part.Value, "$1"))));

    /// <summary>Replaces variables as systemd does: <c>${A}</c> within a word, and <c>$A</c> as whole words.</summary>
    public static IEnumerable<string> Expand(string word, IReadOnlyDictionary<string, string> variables) =>
        WholeVariable().IsMatch(word)
            ? Split(variables.GetValueOrDefault(word[1..], ""))
            : [InBraces().Replace(word, found => found.Value == "$$" ? "$" : ValueOf(found, variables))];

    /// <summary>Splits the script of <c>sh -c</c>. What only the shell can compute stays as it is.</summary>
    public static IEnumerable<string> OfShell(string script, IReadOnlyDictionary<string, string> variables) =>
        Split(ShellVariable().Replace(
            script, found => variables.GetValueOrDefault(found.Groups["name"].Value, found.Value)));

    /// <summary>Removes words from a line, and leaves the others as they are written.</summary>
    /// <param name="isRemoved">Decides by the word before, and the word itself.</param>
    public static string Remove(string line, Func<string, string, bool> isRemoved)
    {
        var word = "";
        return Word().Replace(line, found =>
        {
            (var before, word) = (word, Split(found.Value).Single());
            return isRemoved(before, word) ? "" : found.Value;
        });
    }

    /// <summary>Writes a command in which systemd replaces nothing.</summary>
    public static string Join(IEnumerable<string> words) => string.Join(' ', words.Select(word =>
        Plain().IsMatch(word) ? word : $"\"{Doubled().Replace(NeedsEscape().Replace(word, @"\$0"), "$0$0")}\""));

    private static string ValueOf(Match found, IReadOnlyDictionary<string, string> variables) =>
        variables.GetValueOrDefault(found.Groups["name"].Value, "");

    [GeneratedRegex("""(?:"(?<part>(?:[^"\\]|\\.)*)"|'(?<part>(?:[^'\\]|\\.)*)'|(?<part>\\.|\$\([^)]*\)|\S))+""")]
    private static partial Regex Word();

    [GeneratedRegex(@"\\(.)")]
    private static partial Regex Escaped();

    [GeneratedRegex(@"^\$\w+$")]
    private static partial Regex WholeVariable();

    [GeneratedRegex(@"\$\$|\$\{(?<name>\w+)\}")]
    private static partial Regex InBraces();

    [GeneratedRegex(@"\$(?<name>\w+)|\$\{(?<name>\w+)\}")]
    private static partial Regex ShellVariable();

    [GeneratedRegex("^[-A-Za-z0-9_/.,:=]+$")]
    private static partial Regex Plain();

    [GeneratedRegex("""["\\]""")]
    private static partial Regex NeedsEscape();

    [GeneratedRegex("[$%]")]
    private static partial Regex Doubled();
}
