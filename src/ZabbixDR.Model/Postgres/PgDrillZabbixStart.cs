namespace ZabbixDR;

/// <summary>What happened when a restore drill started a Zabbix server on its copy.</summary>
[TypeData(nameof(Version), nameof(SchemaBefore), nameof(SchemaAfter), nameof(UpgradeDuration), nameof(FailedPatch))]
public sealed record PgDrillZabbixStart
{
    /// <summary>The server's program on the drill's node.</summary>
    public required string Program { get; init; }

    /// <summary>The version of that program, such as 7.0.22.</summary>
    public required string Version { get; init; }

    /// <summary>The version of the recovered schema (dbversion.mandatory). 6000000 is Zabbix 6.0.</summary>
    public int? SchemaBefore { get; init; }

    /// <summary>The version of the schema at the end. After a failed upgrade, it is that of the last patch.</summary>
    public int? SchemaAfter { get; init; }

    /// <summary>
    /// The time from the first patch to the last, or to the failure; null without an upgrade. It is an estimate: the
    /// copy has 256 MB of buffers, no parallel workers and a low priority.
    /// </summary>
    public TimeSpan? UpgradeDuration { get; init; }

    /// <summary>The WAL that was written while the server ran, in bytes. Production must archive as much.</summary>
    public long? WalWritten { get; init; }

    /// <summary>How much larger the database was at the end, in bytes.</summary>
    public long? DatabaseGrowth { get; init; }

    /// <summary>The patch at which the upgrade stopped, such as 6010097; null if none failed.</summary>
    public int? FailedPatch { get; init; }

    /// <summary>The error of that patch with its details, or of the first failed query; null for none.</summary>
    public string? SqlError { get; init; }
}
