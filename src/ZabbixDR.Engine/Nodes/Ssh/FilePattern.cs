namespace ZabbixDR.Engine.Nodes.Ssh;

/// <summary>Finds the files that match a pattern of glob(7).</summary>
internal static class FilePattern
{
    /// <summary>Returns the matching files, in the byte order of their names.</summary>
    /// <param name="pattern">An absolute path with <c>*</c>, <c>?</c> and <c>[…]</c>.</param>
    /// <exception cref="ArgumentException">A <c>[</c> is not closed, or its range is invalid.</exception>
    public static IReadOnlyList<string> Files(string pattern)
    {
        var root = Path.GetPathRoot(pattern)!;
        IEnumerable<string> found = [root];
        char[] separators = [Path.DirectorySeparatorChar, '/'];
        foreach (var part in pattern[root.Length..].Split(separators, StringSplitOptions.RemoveEmptyEntries))
        {
            found = part.IndexOfAny(['*', '?', '[']) < 0
                ? found.Select(folder => Path.Combine(folder, part))
                : found.Where(Directory.Exists).SelectMany(folder => Entries(folder, part));
        }

        return [.. found.Where(File.Exists).Order(StringComparer.Ordinal)];
    }

    // Only a dot in the pattern matches a dot at the beginning of a name.
    private static IEnumerable<string> Entries(string folder, string part)
    {
        var expression = Regex.Escape(part)
            .Replace(@"\*", ".*", StringComparison.Ordinal)
            .Replace(@"\?", ".", StringComparison.Ordinal)
            .Replace(@"\[!", "[^", StringComparison.Ordinal)
            .Replace(@"\[", "[", StringComparison.Ordinal);
        var regex = new Regex($"^{expression}$", RegexOptions.Singleline | RegexOptions.NonBacktracking);
        return Directory.EnumerateFileSystemEntries(folder).Where(entry =>
            Path.GetFileName(entry) is var name && regex.IsMatch(name) && (part[0] == '.' || name[0] != '.'));
    }
}
