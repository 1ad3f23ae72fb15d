namespace ZabbixDR;

/// <summary>What has happened to the deployment, and what to do next.</summary>
[TypeData(nameof(Title), nameof(Since), nameof(Alone), nameof(Loses), nameof(Next), SerializationDepth = 3)]
public sealed record DrScenario
{
    /// <summary>The kind of failure; null if there is none, or if it is none of these.</summary>
    public FailureScenario? Scenario { get; init; }

    /// <summary>The number of <see cref="Scenario"/> among the recovery objectives: 1 to 7.</summary>
    public int? Number => Scenario is { } scenario ? (int)scenario + 1 : null;

    /// <summary>What has happened, in a few words.</summary>
    public required string Title { get; init; }

    /// <summary>
    /// True if one primary can keep accepting writes, each standby is replicating, Zabbix is collecting data, WAL is
    /// archived and there is a usable backup.
    /// </summary>
    public bool IsHealthy { get; init; }

    /// <summary>
    /// Approximately when it began, in UTC: the last report of the Zabbix servers that the database has. Null if not
    /// known.
    /// </summary>
    public DateTimeOffset? Since { get; init; }

    /// <summary>What was found.</summary>
    public required IReadOnlyList<string> Evidence { get => field.Listed(); init; }

    /// <summary>
    /// Why a service does not work: its own last error since its last start, or what was measured. Null if no cause is
    /// known.
    /// </summary>
    public string? Cause { get; init; }

    /// <summary>What happens automatically if you wait, and by when.</summary>
    public required string Alone { get; init; }

    /// <summary>The data that is lost, or would be lost by the next command.</summary>
    public required string Loses { get; init; }

    /// <summary>
    /// What a person must decide or do first; null if <see cref="Next"/> can be run as it is.
    /// </summary>
    public string? Decision { get; init; }

    /// <summary>The next command, with its parameters; null if there is nothing to do.</summary>
    public string? Next { get; init; }

    /// <summary>What to know before you run it; null if there is nothing.</summary>
    public string? Note { get; init; }

    /// <summary>The time of the answers, in UTC, by the clock of the management host.</summary>
    public required DateTimeOffset ObservedAt { get; init; }
}
