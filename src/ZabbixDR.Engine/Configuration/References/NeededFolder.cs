using ZabbixDR.Engine.Configuration.Archive;

namespace ZabbixDR.Engine.Configuration.References;

/// <summary>A folder that must exist, as a manifest of format 1 lists it without an entry.</summary>
/// <param name="Path">Its absolute path.</param>
/// <param name="Owner">The name of its owner.</param>
/// <param name="Group">The name of its group.</param>
/// <param name="Mode">Its permission bits in octal.</param>
internal sealed record NeededFolder(string Path, string Owner, string Group, string Mode)
{
    public ManifestEntry ToEntry() =>
        new(Path, ManifestEntryType.Directory, 0, Mode.PadLeft(4, '0'), Owner, Group, 0, 0, default, null, null);
}
