namespace ZabbixDR.Engine.Configuration.References;

/// <summary>A folder that must exist, and whose content is not configuration.</summary>
/// <param name="Path">Its absolute path.</param>
/// <param name="Owner">The name of its owner.</param>
/// <param name="Group">The name of its group.</param>
/// <param name="Mode">Its permission bits in octal.</param>
internal sealed record NeededFolder(string Path, string Owner, string Group, string Mode);
