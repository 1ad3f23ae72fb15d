namespace ZabbixDR.Engine.Runs.Figures;

/// <summary>Asks the primary since when it accepts writes, and what it had replayed before.</summary>
internal static class PrimaryTimes
{
    public const string Started = "primary.started";
    public const string Promoted = "primary.promoted";
    public const string Replayed = "primary.replayed";

    /// <summary>The time of the answer by the primary's clock.</summary>
    public const string Now = "primary.now";

    /// <summary>The same by the clock of this machine.</summary>
    public const string Answered = "primary.answered";

    // A promotion writes the history file of its timeline. PostgreSQL cuts the file's time to whole seconds.
    private const string Query =
        """
        SELECT extract(epoch FROM pg_postmaster_start_time()), extract(epoch FROM pg_last_xact_replay_timestamp()),
            0.5 + extract(epoch FROM (pg_stat_file(
                'pg_wal/' || left(pg_walfile_name(pg_current_wal_lsn()), 8) || '.history', true)).modification),
            extract(epoch FROM clock_timestamp())
        WHERE NOT pg_is_in_recovery()
        """;

    private static readonly string[] s_columns = [Started, Replayed, Promoted, Now];
    private static readonly TimeSpan s_limit = TimeSpan.FromSeconds(10);

    /// <summary>Reads the times, as facts for the journal; none unless exactly one server is a primary.</summary>
    public static async Task<Dictionary<string, string>> ReadAsync(
        IEnumerable<INode> servers, PostgresSettings postgres, CancellationToken cancellation)
    {
        var psql = Psql.OnCluster(postgres).WithScript("the query for the primary's times", Query, s_limit);
        var answers = await Task.WhenAll(servers.Select(AskAsync)).ConfigureAwait(false);
        if (Array.FindAll(answers, answer => answer.Row.Length == s_columns.Length) is not [var (row, answered)])
        {
            return [];
        }

        return s_columns.Zip(row, (name, text) => (Name: name, Time: Parse(text)))
            .Append((Name: Answered, Time: answered)).Where(fact => fact.Time is not null)
            .ToDictionary(fact => fact.Name, fact => $"{fact.Time:O}", StringComparer.Ordinal);

        async Task<(string[] Row, DateTimeOffset At)> AskAsync(INode server)
        {
            var (text, _) = await DrException.TryAsync(() => psql.ReadAsync(server, cancellation))
                .ConfigureAwait(false);
            return (text?.Split('|') ?? [], Clock.Now);
        }
    }

    private static DateTimeOffset? Parse(string seconds) =>
        double.TryParse(seconds, CultureInfo.InvariantCulture, out var value)
            ? DateTimeOffset.UnixEpoch.AddSeconds(value)
            : null;
}
