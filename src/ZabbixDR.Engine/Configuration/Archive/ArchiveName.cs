namespace ZabbixDR.Engine.Configuration.Archive;

/// <summary>
/// The names of archives: <c>zabbix-config-DEPLOYMENT-20260314T030000Z.tar.gz</c>, with <c>-2</c> and so on where the
/// name exists already, and with <c>.enc</c> at the end of an encrypted one. Several deployments may use one directory.
/// The first release left DEPLOYMENT out: only the manifest tells whose such an archive is.
/// </summary>
internal sealed partial class ArchiveName
{
    /// <summary>The end of the name of an archive.</summary>
    public const string Extension = ".tar.gz";

    /// <summary>The end of the name of an encrypted archive.</summary>
    public const string SealedExtension = Extension + ".enc";

    private const string Start = "zabbix-config-";
    private const string Time = "yyyyMMdd'T'HHmmss'Z'";
    private readonly string _prefix;

    /// <summary>The names of a deployment's archives.</summary>
    public ArchiveName(string deployment) => _prefix = $"{Start}{Unfit().Replace(deployment, "_")}-";

    /// <summary>The name for a time, without its extension.</summary>
    public string Stem(DateTimeOffset time) => _prefix + time.UtcDateTime.ToString(Time, CultureInfo.InvariantCulture);

    /// <summary>The time in a name; null if it cannot be the name of an archive of this deployment.</summary>
    public DateTimeOffset? TimeOf(string name) => OwnTimeOf(name) ?? TimeAfter(Start, name);

    /// <summary>The time in a name; null unless the name has that of this deployment in it.</summary>
    public DateTimeOffset? OwnTimeOf(string name) => TimeAfter(_prefix, name);

    private static DateTimeOffset? TimeAfter(string prefix, string name) =>
        name.StartsWith(prefix, StringComparison.Ordinal)
        && Rest().Match(name[prefix.Length..]) is { Success: true } match
        && DateTimeOffset.TryParseExact(
            match.Groups[1].Value, Time, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal, out var time)
            ? time
            : null;

    /// <summary>Whether a name is that of an encrypted archive.</summary>
    public static bool IsSealed(string name) => name.EndsWith(SealedExtension, StringComparison.Ordinal);

    [GeneratedRegex("[^A-Za-z0-9._-]", RegexOptions.CultureInvariant)]
    private static partial Regex Unfit();

    [GeneratedRegex(@"\A(\d{8}T\d{6}Z)(-\d+)?\.tar\.gz(\.enc)?\z", RegexOptions.CultureInvariant)]
    private static partial Regex Rest();

    /// <summary>The time in the name of an archive, a snapshot or a topology of any deployment.</summary>
    public static DateTimeOffset? AnyTimeOf(string name) => DateTimeOffset.TryParseExact(
        AnyTime().Match(name).Value, Time, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal, out var time)
        ? time
        : null;

    [GeneratedRegex("[0-9]{8}T[0-9]{6}Z", RegexOptions.RightToLeft)]
    private static partial Regex AnyTime();
}
