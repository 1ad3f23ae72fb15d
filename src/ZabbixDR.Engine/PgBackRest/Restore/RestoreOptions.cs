namespace ZabbixDR.Engine.PgBackRest.Restore;

/// <summary>What pgBackRest restores, and where. <see cref="RestoreCommands"/> makes the command line of it.</summary>
/// <param name="Timeline">The timeline that the recovery follows.</param>
internal sealed record RestoreOptions(PgBackRestBackup Set, RecoveryTarget Target, int Timeline, string DataDirectory)
{
    /// <summary>The links to restore in place; null to leave that to the configuration.</summary>
    public SetLinks? Links { get; init; }

    /// <summary>Whether the restore must leave the files of the server in use alone.</summary>
    public bool IsCopy { get => field || Scratch is not null; init; }

    /// <summary>
    /// The directory of a copy that never goes into service. The copy uses its own lock, so that it does not block a
    /// real restore. Its tablespaces stay within the directory, and archiving is off.
    /// </summary>
    public ScratchPlace? Scratch { get; init; }

    /// <summary>The number of processes that restore; null to leave that to the configuration.</summary>
    public int? Processes { get; init; }

    /// <summary>
    /// Whether each file stays that is there with the size and the time of the manifest. With --force, --delta compares
    /// no checksums (restoreFile in src/command/restore).
    /// </summary>
    public bool KeepsFiles { get; init; }
}
