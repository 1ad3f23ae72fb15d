namespace ZabbixDR.Engine.Nodes.Files;

/// <summary>A line of fstab(5).</summary>
/// <param name="Source">The device, or the server and its path.</param>
/// <param name="Directory">The mount point.</param>
/// <param name="Type">The type of the file system.</param>
/// <param name="Options">The mount options, as in the fourth field.</param>
internal sealed record FileSystemEntry(string Source, string Directory, string Type, string Options)
{
    /// <summary>The path of fstab.</summary>
    public const string Table = "/etc/fstab";

    /// <summary>The line for fstab. The last two fields exclude the file system from dump and fsck.</summary>
    public override string ToString() =>
        $"{Escaped(Source)} {Escaped(Directory)} {Escaped(Type)} {Escaped(Options)} 0 0";

    /// <summary>
    /// The entry for a directory in a table; null if there is none. The last of several entries counts.
    /// </summary>
    public static FileSystemEntry? Find(string table, string directory) =>
        table.Split('\n').Select(Read).LastOrDefault(entry => entry?.Directory == directory);

    /// <summary>
    /// Returns a table in which this is the only entry for its directory. It replaces the first existing entry, or is
    /// added at the end. All other text stays byte for byte the same.
    /// </summary>
    public string In(string table)
    {
        var lines = table.Split('\n').ToList();
        var at = lines.FindIndex(IsOfThisDirectory);
        if (at < 0)
        {
            var lineEnd = table.Length > 0 && table[^1] != '\n' ? "\n" : "";
            return $"{table}{lineEnd}{this}\n";
        }

        lines[at] = ToString();
        return string.Join('\n', lines.Where((line, number) => number == at || !IsOfThisDirectory(line)));
    }

    /// <summary>Removes the entries for a directory. All other text stays byte for byte the same.</summary>
    public static string Without(string table, string directory) =>
        string.Join('\n', table.Split('\n').Where(line => Read(line)?.Directory != directory));

    /// <summary>
    /// Decodes a field of fstab(5) or of the mount tables of proc(5). In them a blank, tab, newline or backslash is a
    /// backslash with three octal digits.
    /// </summary>
    public static string Unescaped(string text)
    {
        var plain = new StringBuilder();
        for (var index = 0; index < text.Length; index++)
        {
            if (text[index] == '\\' && index + 3 < text.Length
                && text.AsSpan(index + 1, 3).IndexOfAnyExceptInRange('0', '7') < 0)
            {
                plain.Append((char)Convert.ToInt32(text.Substring(index + 1, 3), 8));
                index += 3;
            }
            else
            {
                plain.Append(text[index]);
            }
        }

        return plain.ToString();
    }

    private static string Escaped(string text) => string.Concat(text.Select(letter =>
        letter is ' ' or '\t' or '\n' or '\\' ? $"\\{Convert.ToString(letter, 8).PadLeft(3, '0')}" : $"{letter}"));

    private static FileSystemEntry? Read(string line)
    {
        var fields = line.Split((char[])[' ', '\t'], StringSplitOptions.RemoveEmptyEntries);
        return fields is [var source, var directory, var type, var options, ..] && source[0] != '#'
            ? new FileSystemEntry(Unescaped(source), Trimmed(Unescaped(directory)), type, Unescaped(options))
            : null;
    }

    private static string Trimmed(string directory) => directory.Length > 1 ? directory.TrimEnd('/') : directory;

    private bool IsOfThisDirectory(string line) => Read(line)?.Directory == Directory;
}
