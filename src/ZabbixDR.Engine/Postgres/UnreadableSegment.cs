using System.Text.RegularExpressions;

namespace ZabbixDR.Engine.Postgres;

/// <summary>An archived WAL segment that a recovery did not get whole.</summary>
/// <param name="Name">The segment.</param>
/// <param name="Reason">pgBackRest's message, on one line.</param>
internal sealed partial record UnreadableSegment(string Name, string Reason)
{
    public const string WrongContent = "its content differs from what was archived";

    /// <summary>Whether the file itself is at fault. No data is given up for a network, a login or a disk.</summary>
    public bool IsDamaged => Reason == WrongContent || Damage().IsMatch(Reason);

    /// <summary>Finds what <see cref="ToString"/> wrote into an error.</summary>
    public static UnreadableSegment? In(string text) =>
        Said().Match(text) is { Success: true } said ? new(said.Groups[1].Value, said.Groups[2].Value) : null;

    public override string ToString() => $"the WAL segment {Name} cannot be read ({Reason})";

    [GeneratedRegex(@"the WAL segment ([0-9A-F]{24}) cannot be read \((.*)\)")]
    private static partial Regex Said();

    // archiveGetFile in src/command/archive/get/file.c gives the stored name, and then the type of the error.
    [GeneratedRegex(
        @"-[0-9a-f]{40}\S* \[((Crypto|Format|Checksum|FileMissing)Error\](?!.*(certificate|HTTP|header '))"
        + @"|FileReadError.*\[5\] )")]
    private static partial Regex Damage();
}
