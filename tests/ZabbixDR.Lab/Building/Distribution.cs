namespace ZabbixDR.Lab;

/// <summary>ID and VERSION_ID of os-release(5). Debian's testing has no version.</summary>
internal sealed record Distribution(string Id, string Version)
{
    private const string OsRelease = "/etc/os-release";

    public static Distribution Here { get; } = Parse(File.Exists(OsRelease) ? File.ReadAllLines(OsRelease) : []);

    /// <summary>Older releases lack the package libsystemd-shared, or the key of Debian's present archive.</summary>
    public bool IsTooOld =>
        int.TryParse(Version.Split('.')[0], out var major) && (Id, major) is ("debian", < 12) or ("ubuntu", < 24);

    public static Distribution Parse(string[] lines)
    {
        return new Distribution(Value("ID="), Value("VERSION_ID="));

        string Value(string key) =>
            Array.Find(lines, line => line.StartsWith(key, StringComparison.Ordinal))?[key.Length..].Trim('"') ?? "";
    }
}
