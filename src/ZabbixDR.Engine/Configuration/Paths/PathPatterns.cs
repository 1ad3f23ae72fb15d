namespace ZabbixDR.Engine.Configuration.Paths;

/// <summary>Paths on a node that may have the shell's wildcards. Each includes everything below it.</summary>
internal sealed class PathPatterns
{
    private readonly List<string> _patterns;
    private readonly HashSet<string> _plain;
    private readonly Regex? _wildcards;

    /// <summary>Reads the patterns, as tar and the shell do: no wildcard stands for a slash.</summary>
    public PathPatterns(IEnumerable<string> patterns)
    {
        _patterns = [.. patterns];
        var byKind = _patterns.ToLookup(pattern => pattern.AsSpan().ContainsAny('*', '?', '['));
        _plain = [.. byKind[false]];
        _wildcards = byKind.Contains(true)
            ? new Regex($@"\A(?:{Join(byKind[true])})\z", RegexOptions.Singleline | RegexOptions.CultureInvariant)
            : null;
    }

    /// <summary>A regular expression for whole paths, in the syntax posix-extended of find.</summary>
    public string Expression => _patterns.Count == 0 ? "" : Join(_patterns);

    /// <summary>Whether a path fits one of the patterns, or is below one that does.</summary>
    public bool Include(string path) =>
        UnixPath.Ancestors(path).Append(path).Any(_plain.Contains) || _wildcards?.IsMatch(path) is true;

    private static string Join(IEnumerable<string> patterns) =>
        $"({string.Join('|', patterns.Select(ToExpression))})(/.*)?";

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
