using System.Text;
using System.Text.RegularExpressions;

namespace ZabbixDR.Engine.Configuration.Paths;

/// <summary>Paths on a node that may have the shell's wildcards. Each includes everything below it.</summary>
internal sealed class PathPatterns
{
    private readonly Regex _whole;

    /// <summary>Reads the patterns, as tar and the shell do: no wildcard stands for a slash.</summary>
    public PathPatterns(IEnumerable<string> patterns)
    {
        var each = patterns.Select(ToExpression).ToList();
        Expression = each.Count == 0 ? "" : $"({string.Join('|', each)})(/.*)?";
        _whole = new Regex($@"\A(?:{Expression})\z", RegexOptions.Singleline | RegexOptions.CultureInvariant);
    }

    /// <summary>A regular expression for whole paths, in the syntax posix-extended of find.</summary>
    public string Expression { get; }

    /// <summary>Whether a path fits one of the patterns, or is below one that does.</summary>
    public bool Include(string path) => _whole.IsMatch(path);

    private static string ToExpression(string pattern)
    {
        var expression = new StringBuilder();
        for (var at = 0; at < pattern.Length; at++)
        {
            var end = pattern[at] == '[' ? pattern.IndexOf(']', Math.Min(at + 2, pattern.Length)) : -1;
            if (end > 0)
            {
                var letters = pattern[(at + 1)..end];
                expression.Append(letters[0] == '!' ? $"[^{letters[1..]}]" : $"[{letters}]");
                at = end;
                continue;
            }

            expression.Append(pattern[at] switch
            {
                '*' => "[^/]*",
                '?' => "[^/]",
                var letter when @".[]()+{}|^$\".Contains(letter, StringComparison.Ordinal) => $@"\{letter}",
                var letter => letter.ToString(),
            });
        }

        return expression.ToString();
    }
}
