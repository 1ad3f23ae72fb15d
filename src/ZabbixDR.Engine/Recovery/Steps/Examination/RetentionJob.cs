using ZabbixDR.Engine.Recovery.Steps.Postgres;

namespace ZabbixDR.Engine.Recovery.Steps.Examination;

/// <summary>A job of pg_partman, pg_cron or TimescaleDB that may delete data.</summary>
/// <param name="Name">What it is, in words.</param>
/// <param name="Suspend">The statement that suspends it.</param>
/// <param name="Resume">The statement that resumes it.</param>
internal sealed record RetentionJob(string Name, string Suspend, string Resume)
{
    private const string Owners =
        """
        SELECT json_agg(DISTINCT pg_get_userbyid(relowner)) FROM pg_extension extension
            JOIN pg_depend ON refobjid = extension.oid AND classid = 'pg_class'::regclass AND deptype = 'e'
            JOIN pg_class own ON own.oid = objid
        WHERE (extname, relname) IN (('pg_partman', 'part_config'), ('pg_cron', 'job'), ('timescaledb', 'bgw_job'))
        """;

    // Whoever was granted all privileges on the table can add a trigger, which a superuser must not run.
    private const string Suspending =
        """
        SELECT 'triggers', $$SELECT to_json(set_config('session_replication_role', 'replica', true))$$
        WHERE current_setting('is_superuser') = 'on'
        UNION ALL SELECT 'job', (current_setting('zabbixdr.given')::json #>> '{}') || ' RETURNING 1'
        """;

    private static readonly string s_find = EmbeddedText.Read("find-retention.sql");

    /// <summary>The owner of the table that has the job.</summary>
    public TableOwner? Owner { get; init; }

    /// <summary>The table whose partitions or chunks it drops; null if that is not known.</summary>
    public string? Table { get; init; }

    /// <summary>Whether its next run drops one; null if that is not known.</summary>
    public bool? IsDue { get; init; }

    public string DescribeResume() => $"To resume it, run in database {Owner?.Database}: {Resume}";

    /// <summary>Finds the jobs in all databases of the recovered server.</summary>
    public static async Task<(IReadOnlyList<RetentionJob> Jobs, IReadOnlyList<string> Unread)> FindAsync(
        QueriedServer copy, CancellationToken cancellation)
    {
        var databases = await copy.TryInEachAsync(FindInAsync, cancellation).ConfigureAwait(false);
        var results = databases.SelectMany(database => database.Value ?? []).ToList();
        var failed = databases.Where(one => one.Failure is not null)
            .Select(one => $"jobs of database {one.Database} ({one.Failure})");
        var jobs = from result in results
                   from job in result.Parts.Found.Values.SelectMany(some => some)
                   select job with { Owner = result.Owner };
        return ([.. jobs], [.. results.SelectMany(result => result.Parts.ListFailures()), .. failed]);

        async Task<List<(TableOwner Owner, PartResults<Dictionary<string, RetentionJob[]>> Parts)>> FindInAsync(
            string database)
        {
            List<(TableOwner, PartResults<Dictionary<string, RetentionJob[]>>)> found = [];
            var roles = await copy.ReadAsync<string[]>(database, Owners, cancellation).ConfigureAwait(false);
            foreach (var owner in (roles ?? []).Select(role => new TableOwner(database, role)))
            {
                var finding = copy.AsOwnerAsync<Dictionary<string, RetentionJob[]>>(owner, s_find, null, cancellation);
                found.Add((owner, await finding.ConfigureAwait(false)));
            }

            return found;
        }
    }

    /// <summary>Suspends it.</summary>
    /// <returns>Why that failed; null if it is suspended.</returns>
    public async Task<string?> SuspendAsync(QueriedServer copy, CancellationToken cancellation)
    {
        var (results, failure) = await QueriedServer.TryAsync(
            () => new ChangedServer(copy).AsOwnerAsync<JsonElement>(Owner!, Suspending, Suspend, cancellation))
            .ConfigureAwait(false);
        return failure ?? results!.Failed.Values.FirstOrDefault();
    }
}
