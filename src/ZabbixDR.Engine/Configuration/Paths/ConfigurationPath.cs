namespace ZabbixDR.Engine.Configuration.Paths;

/// <summary>A file or directory on a node that belongs in the archive.</summary>
/// <param name="Path">
/// The absolute path on the node. A directory includes everything below it. Wildcards are those of the shell.
/// </param>
/// <param name="Optional">
/// Whether a healthy node may lack it: packages differ, and not every deployment uses everything.
/// </param>
/// <param name="Purpose">What it holds.</param>
public sealed record ConfigurationPath(string Path, bool Optional, string Purpose);
