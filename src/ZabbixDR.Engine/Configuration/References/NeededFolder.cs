namespace ZabbixDR.Engine.Configuration.References;

/// <summary>A folder that must exist, and whose content is not configuration.</summary>
/// <param name="Path">Its absolute path.</param>
/// <param name="Owner">The name of its owner.</param>
/// <param name="Group">The name of its group.</param>
/// <param name="Mode">Its permission bits in octal.</param>
internal sealed record NeededFolder(string Path, string Owner, string Group, string Mode)
{
    /// <summary>Whether it is root's, and other accounts may write in it. Root then changes nothing there.</summary>
    public bool IsShared() => Owner == "root" && Mode is [.., var group, var others]
        && (IsWritable(others) || (IsWritable(group) && Group != "root"));

    private static bool IsWritable(char digit) => digit is '2' or '3' or '6' or '7';
}
