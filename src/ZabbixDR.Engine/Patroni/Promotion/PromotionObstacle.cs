namespace ZabbixDR.Engine.Patroni.Promotion;

/// <summary>A reason why Patroni would not promote a member by itself.</summary>
/// <param name="Kind">What it takes to get past it.</param>
/// <param name="Reason">The reason, as a clause.</param>
/// <param name="Remedy">How to remove it, as a sentence.</param>
internal sealed record PromotionObstacle(ObstacleKind Kind, string Reason, string Remedy);

/// <summary>What it takes to get past an obstacle, from the least to the most.</summary>
internal enum ObstacleKind
{
    /// <summary>The cluster must be resumed.</summary>
    Paused,

    /// <summary>What decides could not be read.</summary>
    Unknown,

    /// <summary>A manual failover (POST /failover) overrides it.</summary>
    Overridable,

    /// <summary>Another member is promoted instead.</summary>
    Rival,

    /// <summary>Its tags forbid it. Patroni promotes it only if it holds the leader lock.</summary>
    Barred,

    /// <summary>Its Patroni or PostgreSQL does not run yet.</summary>
    NotRunning,

    /// <summary>A person must correct the member or the cluster first.</summary>
    Faulty,
}
