using ZabbixDR.Engine.Recovery.Steps.Postgres;

namespace ZabbixDR.Engine.Recovery.Steps.Examination;

/// <summary>What the user has chosen for the recovered data, and what the run has said would come back.</summary>
/// <param name="HoldAlerts">Whether escalations and unsent alerts are held back.</param>
/// <param name="SuspendRetention">Whether retention jobs and the housekeeper are suspended.</param>
internal sealed record CutoverNotes(bool HoldAlerts, bool SuspendRetention)
{
    /// <summary>Whether the values since the target are carried over.</summary>
    public bool KeepHistory { get; init; }

    /// <summary>The position in the file of SNMP traps from which Zabbix is to go on; null for the target's.</summary>
    public IReadOnlyDictionary<string, string>? TrapPosition { get; init; }

    public IReadOnlyList<SurveyedTable> Tables { get; init; } = [];
    public IReadOnlyList<ZabbixObject> Hosts { get; init; } = [];
    public IReadOnlyList<ZabbixObject> Templates { get; init; } = [];

    /// <summary>The jobs as they were. Once they are suspended, the database does not tell that any more.</summary>
    public IReadOnlyList<RetentionJob> Jobs { get; init; } = [];

    /// <summary>The housekeeper's periods as they were; null if it was off.</summary>
    public IReadOnlyList<string>? Periods { get; init; }

    /// <summary>The parts of the survey that can be read only when the recovery has ended.</summary>
    public IReadOnlyList<string> Locked { get; init; } = [];

    public static RunFile<CutoverNotes> FileOf(string run) => new(run, "cutover");

    /// <summary>What was to come back, and is not in a survey of the service.</summary>
    public IReadOnlyList<string> MissingIn(DataSurvey now, string zabbix)
    {
        // The tables of a database that has not answered are unknown.
        var isWhole = now.Tables.Values.All(tables => tables is not null);
        var there = TableDifference.All(now, zabbix).Select(table => table.Name);
        return
        [
            .. TableDifference.Name(isWhole ? Tables.ExceptBy(there, table => table.Name) : []),
            .. ZabbixFindings.OnlyIn(Hosts, now.Zabbix.Hosts).Select(host => $"host {host.Name}"),
            .. ZabbixFindings.OnlyIn(Templates, now.Zabbix.Templates).Select(template => $"template {template.Name}"),
        ];
    }
}
