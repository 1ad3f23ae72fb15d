namespace ZabbixDR.Engine.PgBackRest.Wal;

/// <summary>A restore point in WAL, written by pg_create_restore_point().</summary>
/// <param name="Lsn">The position of the record.</param>
internal sealed record WalRestorePoint(PgLsn Lsn, string Name);
