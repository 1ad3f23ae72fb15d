namespace ZabbixDR.Engine.Postgres;

/// <summary>An archived WAL segment that a recovery did not get whole.</summary>
/// <param name="Name">The segment.</param>
/// <param name="Reason">pgBackRest's message, on one line.</param>
internal sealed partial record UnreadableSegment(string Name, string Reason) : ErrorCause
{
    public const string WrongContent = "its content differs from what was archived";

    /// <summary>Whether the file itself is at fault. No data is given up for a network, a login or a disk.</summary>
    public bool IsDamaged => Reason == WrongContent || Damage().IsMatch(Reason);

    /// <summary>Whether PostgreSQL has ended the recovery at this segment, on a new timeline.</summary>
    public bool HasEndedRecovery { get; init; }

    public override string ToString() => $"the WAL segment {Name} cannot be read ({Reason})";

    // archiveGetFile in src/command/archive/get/file.c gives the stored name, and then the type of the error.
    [GeneratedRegex(
        @"-[0-9a-f]{40}\S* \[((Crypto|Format|Checksum|FileMissing)Error\](?!.*(certificate|HTTP|header '))"
        + @"|FileReadError.*\[5\] )")]
    private static partial Regex Damage();
}
