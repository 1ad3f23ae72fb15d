namespace ZabbixDR.Engine.Nodes.Files;

/// <summary>Owner, group and permissions of a file on a node.</summary>
/// <param name="Owner">
/// The user's name. If an account other than root owns the folder, only that account can own the file.
/// </param>
/// <param name="Group">The group's name.</param>
/// <param name="Mode">The permission bits: 0640 or stricter for a file that may hold a secret.</param>
public sealed record FileAttributesOnNode(string Owner, string Group, UnixFileMode Mode)
{
    /// <summary>A file that only the owner of its folder can read and write.</summary>
    public static FileAttributesOnNode Private { get; } = new("", "", UnixFileMode.UserRead | UnixFileMode.UserWrite);
}
