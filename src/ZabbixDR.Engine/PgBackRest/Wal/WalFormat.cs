namespace ZabbixDR.Engine.PgBackRest.Wal;

internal static class WalFormat
{
    /// <summary>The newest major version of PostgreSQL whose WAL the module can read.</summary>
    public const int NewestKnown = 19;

    /// <summary>
    /// The shell function is_newer_wal, which takes a number whose low 16 bits are a page's xlp_page_magic. That number
    /// grows with each version. wal-link.sh, find-in-wal.awk and wal-dump.sh have the same limit.
    /// </summary>
    public const string Function =
        "is_newer_wal() { [ $(((${1:-0} & 0xFFFF) > 0xD122 && (${1:-0} & 0xFFFF) < 0xE000)) = 1 ]; }\n";
}
