namespace ZabbixDR.Engine.Patroni;

/// <summary>A member's status, as its own Patroni reports it.</summary>
/// <param name="IsPrimary">True where it reports that it is a primary, whatever its state.</param>
/// <param name="State">PostgreSQL's state.</param>
/// <param name="RoleWord">The role as Patroni writes it, for messages.</param>
/// <param name="StateWord">The state as Patroni writes it, for messages.</param>
/// <param name="Timeline">The timeline; null where PostgreSQL does not answer.</param>
/// <param name="Scope">The cluster that it belongs to.</param>
/// <param name="SystemIdentifier">The database's identifier; null where there is none yet.</param>
/// <param name="Name">The member's own name; null before Patroni 3.2.</param>
/// <param name="DcsLastSeen">When it last reached the DCS.</param>
public sealed record PatroniStatus(
    bool IsPrimary,
    PatroniState State,
    string RoleWord,
    string StateWord,
    int? Timeline,
    string? Scope,
    string? SystemIdentifier,
    string? Name,
    DateTimeOffset? DcsLastSeen)
{
    /// <summary>PostgreSQL's state; with a replica's streaming state where Patroni reports it (since 3.0.4).</summary>
    public PatroniState ReplicationState { get; init; }

    /// <summary>When PostgreSQL started, as the server reports it; null where it does not answer.</summary>
    public DateTimeOffset? StartedAt { get; init; }

    /// <summary>True where the member knows that the cluster is paused.</summary>
    public bool Paused { get; init; }

    /// <summary>True where a setting requires a restart.</summary>
    public bool PendingRestart { get; init; }

    /// <summary>True where it is not a primary and PostgreSQL runs, streaming where Patroni reports that.</summary>
    public bool IsRunningReplica => !IsPrimary && State == PatroniState.Running
        && ReplicationState is PatroniState.Running or PatroniState.Streaming;

    /// <summary>
    /// True where Patroni reports a running primary. That is not enough: PostgreSQL itself must confirm it (/primary
    /// alone answered 200 for a server that had failed to start).
    /// </summary>
    public bool IsRunningPrimary => IsPrimary && State == PatroniState.Running;
}
