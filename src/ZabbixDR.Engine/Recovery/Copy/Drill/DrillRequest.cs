namespace ZabbixDR.Engine.Recovery.Copy.Drill;

/// <summary>The options of a restore drill.</summary>
public sealed record DrillRequest : CopyRequest
{
    /// <summary>
    /// The checks to skip. pg_amcheck and pg_checksums read the whole database, so their duration grows with its size.
    /// </summary>
    public IReadOnlyList<PgDrillSubject> Skipped { get; init; } = [];

    /// <summary>Whether to keep the recovered instance running.</summary>
    public bool Keep { get; init; }

    /// <summary>Whether to start the installed Zabbix server on the copy.</summary>
    public bool StartsZabbix { get; init; }

    /// <summary>Another Zabbix server to start on the copy, to rehearse an upgrade; null for none.</summary>
    public string? ZabbixProgram { get; init; }

    /// <summary>Whether the set was chosen as a kept one. The drill then counts only for that set.</summary>
    internal bool IsInTurn { get; init; }
}
