namespace ZabbixDR.Engine.Recovery.Steps.Patroni;

/// <summary>
/// A Patroni that the run freezes and then replaces by a new process, and the state of its PostgreSQL.
/// </summary>
/// <param name="Unit">Patroni's unit.</param>
/// <param name="IsWritable">Whether PostgreSQL takes writes now.</param>
/// <param name="Timeline">PostgreSQL's timeline; 0 if PostgreSQL did not answer.</param>
/// <param name="Position">PostgreSQL's WAL position; 0 if PostgreSQL did not answer.</param>
/// <param name="SystemIdentifier">The database's system identifier; null if PostgreSQL did not answer.</param>
internal sealed record PatroniToReplace(
    INode Node, string Unit, bool IsWritable, int Timeline, long Position, string? SystemIdentifier)
{
    /// <summary>What was found of the server, as a clause.</summary>
    public string Evidence { get; init; } = "is stopped";

    /// <summary>Whether the server is starting or recovering. It may take writes soon.</summary>
    public bool IsStarting { get; init; }

    /// <summary>The server's state, as the plan shows it.</summary>
    public string Found => Describe(SystemIdentifier, IsWritable, Timeline, Evidence);

    /// <inheritdoc cref="Found"/>
    public static string Describe(ServerState state) =>
        Describe(state.Status?.SystemIdentifier, state.IsWritable, state.Status?.Timeline ?? 0, state.Evidence);

    /// <exception cref="DrException">The server's state is unknown.</exception>
    public static PatroniToReplace Of(INode node, string unit, ServerState state)
    {
        var (timeline, position) = (state.Status?.Timeline ?? 0, state.Status?.Lsn?.Position ?? 0);
        return new(node, unit, state.IsWritable, timeline, position, state.Status?.SystemIdentifier)
        {
            Evidence = state.Evidence,
            IsStarting = state.IsStarting,
        };
    }

    // A standby's timeline is left out: it is that of the last restart point, and changes some time after a promotion.
    private static string Describe(string? database, bool isWritable, int timeline, string evidence) =>
        (database, isWritable) switch
        {
            (null, _) => evidence,
            (_, true) => $"database {database}, takes writes, timeline {timeline}",
            _ => $"database {database}, takes no writes",
        };
}
