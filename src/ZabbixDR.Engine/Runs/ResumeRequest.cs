namespace ZabbixDR.Engine.Runs;

/// <summary>The request to resume a run.</summary>
/// <param name="Run">The run's id.</param>
public sealed record ResumeRequest(string Run)
{
    /// <summary>The nodes that the operator has fenced, and that are proven to be off.</summary>
    public IReadOnlyList<string> Fenced { get; init; } = [];

    /// <summary>Whether the run may lose more than its operator agreed to when it began.</summary>
    public bool AcceptsLoss { get; init; }

    /// <summary>Whether recovered data may go into service although it is damaged, or could not be checked.</summary>
    public bool AcceptsDamage { get; init; }

    /// <summary>Whether a newer Zabbix may upgrade the schema.</summary>
    public bool AcceptsUpgrade { get; init; }

    /// <summary>Whether the run ends without the backup that follows its point of no return.</summary>
    public bool SkipsBackup { get; init; }
}
