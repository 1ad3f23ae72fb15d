namespace ZabbixDR.Engine.Configuration.Scripted;

/// <summary>The names that backup scripts give their archives: <c>zabbix-config-20260314_030000.tar.gz</c>.</summary>
internal static partial class ScriptedName
{
    /// <summary>The time in such a name; null for other names. It has no zone, and is read as UTC.</summary>
    public static DateTimeOffset? TimeOf(string path) => DateTimeOffset.TryParseExact(
        Name().Match(Path.GetFileName(path)).Groups[1].Value,
        "yyyyMMdd_HHmmss",
        CultureInfo.InvariantCulture,
        DateTimeStyles.AssumeUniversal,
        out var time)
        ? time
        : null;

    [GeneratedRegex(@"\Azabbix-config-(?:[\w.-]+-)?(\d{8}_\d{6})[\w.-]*\.tar\.gz\z")]
    private static partial Regex Name();
}
