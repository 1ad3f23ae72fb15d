namespace ZabbixDR.Engine.PgBackRest.Wal;

/// <summary>A commit or abort record in WAL. PostgreSQL can stop a recovery to a time at these records.</summary>
/// <param name="Lsn">The position of the record.</param>
/// <param name="Transaction">The transaction; 0 for a prepared transaction, whose record does not name it.</param>
/// <param name="Time">The time of the record, by the primary's clock.</param>
internal sealed record WalCommit(PgLsn Lsn, uint Transaction, DateTimeOffset Time);
