namespace ZabbixDR.Engine.Schedules.OldJobs;

/// <summary>
/// Splits shell text into simple commands, without running it. Syntax that it does not know comes out as commands that
/// nobody knows, so a job that has some is never retired.
/// </summary>
internal static partial class ShellText
{
    private const int LongestValue = 4096;
    private const string Inner = """\$\((?<inner>(?>'[^']*'|"[^"]*"|\\.|[^()])*)\)|`(?<inner>[^`]*)`""";
    private const string Word = $$"""(?>'[^']*'|"(?>{{Inner}}|\\.|[^"\\])*"|{{Inner}}|\\.|[^\s;&|()<>])+""";

    private static readonly string[] s_keywords =
        ["if", "then", "elif", "else", "fi", "esac", "do", "done", "!", "{", "}", "export", "local", "readonly"];

    /// <summary>
    /// The words of each command, without quotes, keywords and assignments. A redirection of output is a command of
    /// its own: &gt; and the file.
    /// </summary>
    /// <param name="variables">The known variables. Assignments are added; unknown variables stay as they are.</param>
    public static IEnumerable<string[]> Commands(string text, Dictionary<string, string> variables)
    {
        var words = new List<string>();
        foreach (Match token in Token().Matches(text.Replace("\\\n", "", StringComparison.Ordinal) + "\n"))
        {
            foreach (var inner in token.Groups["inner"].Captures.SelectMany(one => Commands(one.Value, variables)))
            {
                yield return inner;
            }

            if (token.Groups["word"].Success)
            {
                Take(token.Value, words, variables);
            }
            else if (token.Groups["file"] is { Success: true } file)
            {
                List<string> redirection = [">"];
                Take(file.Value, redirection, variables);
                yield return [.. redirection];
            }
            else if (token.Groups["end"].Success && words.Count > 0)
            {
                yield return [.. words];
                words.Clear();
            }
        }
    }

    /// <summary>Sets a variable. Any branch may run, so it keeps all values that it gets, one in each line.</summary>
    public static void Assign(Dictionary<string, string> variables, string name, string value)
    {
        var all = variables.GetValueOrDefault(name) is [_, ..] old && old != value ? $"{old}\n{value}" : value;
        variables[name] = all.Length > LongestValue ? "$?" : all;
    }

    private static void Take(string raw, List<string> words, Dictionary<string, string> variables)
    {
        var word = Variable().Replace(Quotes().Replace(raw, "${text}"), ValueOf);
        if (words.Count == 0 && Assignment().Match(word) is { Success: true } assignment)
        {
            Assign(variables, assignment.Groups[1].Value, word[assignment.Length..]);
        }
        else if (words.Count > 0 || !s_keywords.Contains(word))
        {
            var isSplit = Variable().Match(raw).Length == raw.Length || raw == "\"$@\"";
            words.AddRange(isSplit ? word.Split(' ', StringSplitOptions.RemoveEmptyEntries) : [word]);
        }

        string ValueOf(Match use) => variables.GetValueOrDefault(use.Groups["name"].Value)
            ?? (use.Groups["default"] is { Success: true } otherwise ? otherwise.Value : use.Value);
    }

    // A comment, a pattern of case, a redirection, the end of a command, or a word.
    [GeneratedRegex(
        $@"#.*|(?<=(\bin|;;)\s+)[\w*|.-]+\)|[0-9]?(<+|>&)[ \t]*{Word}|[0-9&]?>+[ \t]*(?<file>{Word})"
        + $@"|(?<end>[;&|()\n])|(?<word>{Word})")]
    private static partial Regex Token();

    [GeneratedRegex("'(?<text>[^']*)'|\"(?<text>[^\"]*)\"")]
    private static partial Regex Quotes();

    [GeneratedRegex(@"\$(?:(?<name>\w+|@)|\{(?<name>\w+)(?::-(?<default>[^}]*))?\})")]
    private static partial Regex Variable();

    [GeneratedRegex(@"\A([A-Za-z_]\w*)=")]
    private static partial Regex Assignment();
}
