namespace ZabbixDR.Engine.Configuration.Paths;

/// <summary>
/// The folder in which a restore prepares new files and keeps the former ones, beside the files themselves: only a
/// rename within a file system is atomic. No program reads hidden folders as configuration.
/// </summary>
internal static class WorkFolder
{
    private const string Prefix = ".zabbixdr";

    /// <summary>The names that are no configuration, for tar and find. Unfinished files are among them.</summary>
    public const string Pattern = Prefix + "*";

    /// <summary>The beginning of the name of all work folders of a run.</summary>
    public static string NameOf(string run) => $"{Prefix}-{run}";

    /// <summary>Whether a path is a work folder or below one.</summary>
    public static bool Contains(string path) => path.Contains($"/{Prefix}", StringComparison.Ordinal);
}
