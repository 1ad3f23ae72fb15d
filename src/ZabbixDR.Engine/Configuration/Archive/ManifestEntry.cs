namespace ZabbixDR.Engine.Configuration.Archive;

/// <summary>One file, directory or link in the manifest.</summary>
/// <param name="Path">Its absolute path on the node.</param>
/// <param name="Size">Its size in bytes; 0 for an entry without its own content.</param>
/// <param name="Mode">Its permission bits in octal, such as 0640 or 4755.</param>
/// <param name="Owner">The name of its owner, or the number if the node has no name for it.</param>
/// <param name="Group">The name of its group, or the number.</param>
/// <param name="Uid">The number of its owner.</param>
/// <param name="Gid">The number of its group.</param>
/// <param name="ModifiedAt">The time when its content last changed, UTC.</param>
/// <param name="Sha256">The SHA-256 of a file's content, lower-case hexadecimal; null for other types.</param>
/// <param name="Target">
/// The target of a symbolic link as written in the link, or the absolute path whose content a hard link shares.
/// </param>
internal sealed record ManifestEntry(
    string Path,
    ManifestEntryType Type,
    long Size,
    string Mode,
    string Owner,
    string Group,
    int Uid,
    int Gid,
    DateTimeOffset ModifiedAt,
    string? Sha256,
    string? Target)
{
    /// <summary>The type for the letter that find prints for %y.</summary>
    public static ManifestEntryType TypeOfFind(string letter) => letter switch
    {
        "f" => ManifestEntryType.File,
        "d" => ManifestEntryType.Directory,
        "l" => ManifestEntryType.SymbolicLink,
        _ => ManifestEntryType.Special,
    };

    /// <summary>Whether it is a folder of root's in which other accounts may write.</summary>
    public bool IsShared() => this is { Type: ManifestEntryType.Directory, Owner: "root", Mode: [.., var by, var all] }
        && (IsWritable(all) || (IsWritable(by) && Group != "root"));

    private static bool IsWritable(char digit) => digit is '2' or '3' or '6' or '7';
}
