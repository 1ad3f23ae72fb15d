using ZabbixDR.Engine.Recovery.Steps.Postgres;

namespace ZabbixDR.Engine.Recovery.Steps.Examination;

/// <summary>What the user has chosen for the recovered data, and what the run has said would come back.</summary>
/// <param name="HoldAlerts">Whether escalations and unsent alerts are held back.</param>
/// <param name="SuspendRetention">Whether retention jobs and the housekeeper are suspended.</param>
internal sealed record CutoverNotes(bool HoldAlerts, bool SuspendRetention) : IPreparationOptions
{
    /// <summary>Whether the recovery leaves out commits that were made. Only then do the defaults apply.</summary>
    public bool GoesBack { get; init; }

    /// <summary>The transaction before which the recovery stops; null for any other target.</summary>
    public uint? Mistake { get; init; }

    public bool ResendAlerts { get; init; }

    public bool RestoreLogins { get; init; }

    public bool AllowRetention { get; init; }

    public bool SkipHistory { get; init; }

    public TrustedPassword? TrustedPassword { get; init; }

    /// <summary>The other databases that the user has agreed to roll back.</summary>
    public IReadOnlyList<string> Databases { get; init; } = [];

    /// <summary>Why the history is not carried over by default; null if nothing is against it.</summary>
    public string? WhyNoHistory { get; init; }

    /// <summary>Whether the old data is known to lack Zabbix's tables.</summary>
    public bool HasNoLaterValues { get; init; }

    /// <summary>Whether the values since the target are carried over.</summary>
    public bool KeepHistory { get; init; }

    /// <summary>The position in the file of SNMP traps from which Zabbix is to go on; null for the target's.</summary>
    public IReadOnlyDictionary<string, string>? TrapPosition { get; init; }

    public IReadOnlyList<SurveyedTable> Tables { get; init; } = [];
    public IReadOnlyList<ZabbixObject> Hosts { get; init; } = [];
    public IReadOnlyList<ZabbixObject> Templates { get; init; } = [];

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
