namespace ZabbixDR.Engine.Etcd.Snapshots;

/// <summary>
/// The names of snapshot files: <c>etcd-snapshot-20260314T024512Z-etcd-1.db</c>, with <c>-2</c> and so on where the
/// name exists already.
/// </summary>
internal static partial class SnapshotName
{
    /// <summary>The start of each name.</summary>
    public const string Prefix = "etcd-snapshot-";

    /// <summary>The end of each name.</summary>
    public const string Extension = ".db";

    private const string Time = "yyyyMMdd'T'HHmmss'Z'";

    /// <summary>The name without its extension.</summary>
    public static string Stem(DateTimeOffset started, string member) =>
        $"{Prefix}{started.UtcDateTime.ToString(Time, CultureInfo.InvariantCulture)}-{member}";

    /// <summary>Parses a name; null for a part that it does not have.</summary>
    /// <param name="name">The file's name.</param>
    /// <param name="members">The members' names.</param>
    public static (DateTimeOffset? At, string? Member) Read(string name, IEnumerable<string> members)
    {
        var match = Form().Match(name);
        if (!match.Success || !DateTimeOffset.TryParseExact(
            match.Groups[1].Value, Time, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal, out var at))
        {
            return (null, null);
        }

        var rest = match.Groups[2].Value;
        var withoutNumber = Number().Replace(rest, "");
        return (at, members.Where(member => member == rest || member == withoutNumber).MaxBy(member => member.Length));
    }

    [GeneratedRegex(
        @"^etcd-snapshot-(\d{8}T\d{6}Z)-(.+)\.db$", RegexOptions.CultureInvariant | RegexOptions.NonBacktracking)]
    private static partial Regex Form();

    [GeneratedRegex(@"-\d+$", RegexOptions.CultureInvariant)]
    private static partial Regex Number();
}
