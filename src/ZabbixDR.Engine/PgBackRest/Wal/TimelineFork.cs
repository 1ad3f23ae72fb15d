namespace ZabbixDR.Engine.PgBackRest.Wal;

/// <summary>The position at which recovery changes from one timeline to the next.</summary>
/// <param name="Parent">The timeline before the fork.</param>
/// <param name="Timeline">The timeline that begins at the fork.</param>
/// <param name="At">The position.</param>
/// <param name="Why">
/// The reason in PostgreSQL's history file: where a recovery stopped, or that it had no target.
/// </param>
internal readonly record struct TimelineFork(int Parent, int Timeline, PgLsn At, string Why)
{
    // getRecoveryStopReason in src/backend/access/transam/xlogrecovery.c.
    private const string Promotion = "no recovery target specified";

    /// <summary>
    /// Whether a recovery to a target began the timeline. It undid the parent's changes after the position.
    /// </summary>
    public bool IsUndoing => Why.Length > 0 && !Why.StartsWith(Promotion, StringComparison.Ordinal);
}
