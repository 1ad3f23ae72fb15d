namespace ZabbixDR;

/// <summary>
/// The routine work that a transaction looks like. The WAL does not say who made a change, so the same change made by
/// hand gets the same mark.
/// </summary>
public enum PgHousekeeping
{
    /// <summary>It does not look like routine work.</summary>
    None,

    /// <summary>A Zabbix server deleted old values, events or other records that expire.</summary>
    Housekeeper,

    /// <summary>TimescaleDB compressed or decompressed a chunk. No row was lost.</summary>
    Compression,

    /// <summary>Chunks or partitions were dropped, and their table was kept.</summary>
    Retention,
}
