namespace ZabbixDR.Engine.Recovery.Steps.Examination;

/// <summary>An object of Zabbix.</summary>
/// <param name="State">A short digest of the secrets and rights that it has; null for none.</param>
internal sealed record ZabbixObject(long Id, string Name, string? State = null);

/// <summary>The results of the scripts survey-*.sql. What could not be read is null.</summary>
internal sealed record ZabbixSurvey
{
    /// <summary>
    /// The parts whose tables are locked in a recovered server. A recovery that pauses before the commit of a TRUNCATE
    /// or ALTER TABLE holds the locks of that transaction until it ends.
    /// </summary>
    public IReadOnlyList<string> Locked { get; init; } = [];

    public int? Version { get; init; }
    public IReadOnlyList<ZabbixObject>? Hosts { get; init; }
    public IReadOnlyList<ZabbixObject>? DiscoveredHosts { get; init; }
    public IReadOnlyList<ZabbixObject>? Templates { get; init; }
    public IReadOnlyList<ZabbixObject>? Proxies { get; init; }
    public IReadOnlyList<ZabbixObject>? Users { get; init; }

    /// <summary>The API tokens that work.</summary>
    public IReadOnlyList<ZabbixObject>? Tokens { get; init; }

    /// <summary>The maintenance periods that have not expired.</summary>
    public IReadOnlyList<ZabbixObject>? Maintenances { get; init; }

    /// <summary>The open problems of triggers.</summary>
    public IReadOnlyList<ZabbixObject>? Problems { get; init; }

    /// <summary>The hosts and items that low-level discovery no longer finds, and whose period is over.</summary>
    public IReadOnlyList<ZabbixObject>? Expired { get; init; }

    /// <summary>How far the server has read its file of SNMP traps; also null if it reads none.</summary>
    public IReadOnlyDictionary<string, string>? TrapPosition { get; init; }

    /// <summary>The requests in the last minutes of the audit log. Only a server in recovery lists them.</summary>
    public IReadOnlyList<string>? LastRecordSets { get; init; }

    /// <summary>Only a server in recovery tells them.</summary>
    public LostTransactions? Lost { get; init; }

    public long? Escalations { get; init; }

    /// <summary>The messages that are not sent yet.</summary>
    public long? Alerts { get; init; }

    /// <summary>The remote commands that wait for a proxy.</summary>
    public long? Commands { get; init; }

    /// <summary>The updates of problems whose actions have not run yet.</summary>
    public long? Updates { get; init; }

    /// <summary>The entries in the housekeeper's queue.</summary>
    public long? Deletions { get; init; }

    /// <summary>What the housekeeper deletes, each with its period; also null if it deletes nothing.</summary>
    public IReadOnlyList<string>? Periods { get; init; }

    /// <summary>The partitioned tables that can take no row of the present time; also null if there are none.</summary>
    public IReadOnlyList<string>? WithoutPartition { get; init; }

    public IReadOnlyList<Escalation>? Running { get; init; }

    /// <summary>The event ids of the open problems of all sources.</summary>
    public IReadOnlyList<long>? OpenProblems { get; init; }

    public IReadOnlyList<long>? ResolvedProblems { get; init; }

    public IReadOnlyList<DoneStep>? StepsDone { get; init; }

    public IReadOnlyList<long>? UnsentAlerts { get; init; }

    public IReadOnlyList<PendingTask>? NewTasks { get; init; }

    /// <summary>Whether an action runs a remote command when a problem is updated.</summary>
    public bool? UpdatesRunCommands { get; init; }

    /// <summary>The seconds since a Zabbix server last ran on this data.</summary>
    public long? Age { get; init; }

    public IReadOnlyList<Account>? Accounts { get; init; }

    public IReadOnlyList<Secret>? ApiTokens { get; init; }

    public IReadOnlyList<Secret>? SecondFactors { get; init; }

    /// <summary>The digests of the active sessions.</summary>
    public IReadOnlyList<string>? Sessions { get; init; }

    public IReadOnlyList<DeletedLogin>? DeletedLogins { get; init; }
}
