namespace ZabbixDR;

/// <summary>The deployment's lock on one node. While a run holds it, no other run can change the node.</summary>
[TypeData(nameof(Node), nameof(Run), nameof(Owner), nameof(Since), SerializationDepth = 3)]
public sealed record DrLock
{
    /// <summary>The node.</summary>
    public required string Node { get; init; }

    /// <summary>The run that holds the lock; null if the lock is free.</summary>
    public string? Run { get; init; }

    /// <summary>The user and host that took the lock.</summary>
    public string? Owner { get; init; }

    /// <summary>The time when the lock was taken, in UTC, by the clock of this host.</summary>
    public DateTimeOffset? Since { get; init; }

    /// <summary>
    /// The highest number that was ever issued on the node. The node refuses commands of a run with a lower number.
    /// </summary>
    public required long FencingNumber { get; init; }

    /// <inheritdoc/>
    public override string ToString() => Run is null ? Node : $"{Run} on {Node}";
}
