namespace ZabbixDR.Engine.PgBackRest.Wal;

internal static class WalFormat
{
    /// <summary>
    /// The newest major version of PostgreSQL whose WAL the module can read. wal-link.sh, find-in-wal.awk and
    /// wal-dump.sh have the same limit.
    /// </summary>
    public const int NewestKnown = 19;
}
