namespace ZabbixDR.Engine.Configuration.References;

/// <summary>Reads from PostgreSQL's configuration files which libraries it needs to start.</summary>
internal static partial class PreloadedLibraries
{
    /// <summary>The libraries; none if they are searched in other folders than PostgreSQL's own.</summary>
    /// <param name="lines">The lines of all files, an included file after the one that includes it.</param>
    /// <param name="includesFirst">
    /// Whether postgresql.conf includes the other files in its first line, as Patroni's does. The packages' file
    /// includes them at its end.
    /// </param>
    public static IReadOnlyList<string> In(IEnumerable<(string File, string Line)> lines, bool includesFirst = true)
    {
        string[] last = includesFirst ? ["postgresql.conf", "postgresql.auto.conf"] : ["postgresql.auto.conf"];
        var settings = lines.Where(one => one.File.EndsWith(".conf", StringComparison.Ordinal))
            .OrderBy(one => Array.IndexOf(last, UnixPath.Name(one.File)))
            .Select(one => Setting().Match(one.Line)).Where(match => match.Success)
            .ToLookup(match => match.Groups[1].Value, match => match.Groups["value"].Value);
        return settings["dynamic_library_path"].LastOrDefault() is null or "$libdir"
            ? Split(settings["shared_preload_libraries"].LastOrDefault() ?? "")
            : [];
    }

    /// <summary>The names in a value of shared_preload_libraries.</summary>
    public static IReadOnlyList<string> Split(string value) =>
    [
        .. value.Split(',').Select(name => name.Trim(' ', '"').Replace("$libdir/", "", StringComparison.Ordinal))
            .Where(name => name.Length > 0).Distinct(),
    ];

    [GeneratedRegex(@"^\s*(\w+)[\s=]+(?:'(?<value>[^']*)'|(?<value>[\w.-]+))")]
    private static partial Regex Setting();
}
