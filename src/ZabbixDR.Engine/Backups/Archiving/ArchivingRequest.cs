namespace ZabbixDR.Engine.Backups.Archiving;

/// <summary>How to turn archiving on.</summary>
/// <param name="Restart">Whether to restart PostgreSQL where a setting needs it.</param>
/// <param name="Switchover">Whether to do a switchover first, so that the leader is restarted as a replica.</param>
/// <param name="ArchiveTimeout">
/// The time after which a partly filled segment is archived; null keeps the current setting, or sets 60 s if there is
/// none.
/// </param>
/// <param name="TimeLimit">
/// The longest wait for one restart or switchover. It grows with the data that a checkpoint has to write.
/// </param>
public sealed record ArchivingRequest(bool Restart, bool Switchover, TimeSpan? ArchiveTimeout, TimeSpan TimeLimit)
{
    /// <summary>Whether an archive_command that may feed another archive may be replaced.</summary>
    public bool ReplacesOtherArchiver { get; init; }

    /// <summary>Whether the changes are only described, before the stanza exists. They must not be run then.</summary>
    internal bool IsPreview { get; init; }
}
