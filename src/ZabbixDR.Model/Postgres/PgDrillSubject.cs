namespace ZabbixDR;

/// <summary>The subjects of a restore drill.</summary>
public enum PgDrillSubject
{
    /// <summary>pgBackRest restores the backup set and compares each file with its checksum.</summary>
    Restore,

    /// <summary>PostgreSQL recovers, and its log says that it stopped at the target.</summary>
    Target,

    /// <summary>The database is that of Zabbix and contains no value that is newer than the target.</summary>
    Zabbix,

    /// <summary>pg_amcheck finds no fault in the tables and indexes of all databases.</summary>
    Amcheck,

    /// <summary>pg_checksums finds no wrong page checksum.</summary>
    Checksums,

    /// <summary>A Zabbix server starts on the copy, and upgrades its schema if it is newer.</summary>
    ZabbixStart,
}
