namespace ZabbixDR.Engine.Backups;

/// <summary>Why a primary archives no WAL: archive_mode is off, or the last attempt has failed.</summary>
internal sealed record ArchiverFault(bool IsOff, string Finding)
{
    public static ArchiverFault? Of(PgArchiver archiver) => archiver switch
    {
        { ArchiveMode: PgArchiveMode.Off } =>
            new(IsOff: true, "archive_mode is off: changes after the last backup cannot be recovered"),
        { IsFailing: true, LastArchivedTime: var last } => new(
            IsOff: false,
            $"archiving {archiver.LastFailedWal} failed at {archiver.LastFailedTime:u}, "
                + (last is null ? "and never succeeded" : $"after the last success ({last:u})")),
        _ => null,
    };
}
