namespace ZabbixDR;

/// <summary>
/// What would happen if a site, a node or a link were lost now. Pass means that the service continues, or comes back
/// automatically, without losing data. Warn means that data can be lost. Fail means that an operator must act. Error
/// means that a fact that the result depends on could not be read.
/// </summary>
[TypeData(nameof(Lost), nameof(Status), nameof(Finding), nameof(Remediation))]
public sealed record DrSurvival : DrCheck
{
    /// <summary>What is lost: <c>site A</c>, <c>link A-B</c> or the name of a node.</summary>
    public required string Lost { get; init; }

    /// <summary>True if etcd keeps its quorum.</summary>
    public required bool HasQuorum { get; init; }

    /// <summary>The node that is the primary afterwards; null if there is none until an operator acts.</summary>
    public string? Primary { get; init; }

    /// <summary>Approximately how long no data can be written; null if this lasts until an operator acts.</summary>
    public TimeSpan? Outage { get; init; }

    /// <summary>The data that can be lost, in bytes; null if it is not known.</summary>
    public long? LossBytes { get; init; }
}
