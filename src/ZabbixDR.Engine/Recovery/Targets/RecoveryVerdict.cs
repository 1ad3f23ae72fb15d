namespace ZabbixDR.Engine.Recovery.Targets;

/// <summary>Whether a recovery reaches its target, by which path, and why.</summary>
/// <param name="Path">The path; null if the recovery must not start.</param>
/// <param name="Reason">The reason, as a clause.</param>
/// <param name="Remedy">What the user can do if there is no path.</param>
internal sealed record RecoveryVerdict(RecoveryPath? Path, string Reason, string Remedy)
{
    private const string SeeWindows =
        "Get-PgRecoveryWindow shows which targets are reachable, and Get-PgBackRestBackup lists the backup sets.";

    /// <summary>Whether several timelines match, so that the user must specify one.</summary>
    public bool IsAmbiguous { get; init; }

    /// <summary>The path that the user may choose instead; null if there is none.</summary>
    public OtherPath? Instead { get; init; }

    /// <summary>The verdict on a part of the archive that does not suffice. The whole listing then decides.</summary>
    public static RecoveryVerdict Unlisted => Ambiguous("not all of its WAL was listed", "Run the command again.");

    public static RecoveryVerdict Reached(RecoveryPath path) => new(path, path.Why, "");

    public static RecoveryVerdict Refused(string reason, string? remedy = null) =>
        new(null, reason, remedy ?? SeeWindows);

    public static RecoveryVerdict Ambiguous(string reason, string remedy) =>
        new(null, reason, remedy) { IsAmbiguous = true };
}
