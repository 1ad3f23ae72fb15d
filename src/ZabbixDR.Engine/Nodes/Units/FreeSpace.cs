namespace ZabbixDR.Engine.Nodes.Units;

/// <summary>
/// Space that a unit must leave free, because a running service writes to the same file system. A unit that has used it
/// up is ended.
/// </summary>
/// <param name="Folder">A directory on the file system. It must exist.</param>
/// <param name="Bytes">The space, in bytes.</param>
public sealed record FreeSpace(string Folder, long Bytes)
{
    // The share that a file system reserves for root by default.
    private const int Percent = 5;
    private const string Mark = "@full ";
    private static readonly string s_script = NodeScript.Read("leave-free.sh");

    /// <summary>The space to leave on a file system of a given size.</summary>
    internal static long Of(long size) => size / 100 * Percent;

    /// <summary>Whether a unit's output says that it was ended for this reason.</summary>
    internal static bool RanOut(string output) =>
        output.StartsWith(Mark, StringComparison.Ordinal) || output.Contains($"\n{Mark}", StringComparison.Ordinal);

    /// <summary>
    /// For <see cref="UnitRequest.Afterwards"/>: removes files if the unit was ended for this reason.
    /// </summary>
    internal static string Clear(params string[] paths) =>
        $"! grep -q '^{Mark}' output || {ShellQuoting.Quote(["sh", .. AsOwner.Arguments("remove \"$@\"", paths)])}";

    /// <summary>The program and the arguments that run another program and leave the space free.</summary>
    internal string[] Guard(string program, IEnumerable<string> arguments) =>
        ["sh", "-c", s_script, "sh", Folder, Bytes.ToString(CultureInfo.InvariantCulture), program, .. arguments];
}
