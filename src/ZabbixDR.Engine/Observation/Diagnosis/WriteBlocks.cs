using System.Data.Common;

namespace ZabbixDR.Engine.Observation.Diagnosis;

/// <summary>
/// What keeps writes out of the primary, by its own catalogs. Zabbix's log cannot tell: it has nothing about a wait for
/// a lock, and the same words for a read-only database as for a standby.
/// </summary>
internal sealed record WriteBlocks(IReadOnlyList<DatabaseAge> Ages, LockHolder? Lock, ReadOnlySetting? ReadOnly)
{
    public const string Tried = "Reading what blocks writes";
    private static readonly string s_lock = EmbeddedText.Read("lock-holder.sql");
    private static readonly string s_readOnly = EmbeddedText.Read("read-only-setting.sql");

    public static async Task<WriteBlocks> ReadAsync(
        PostgresClient postgres, DeploymentState state, INode primary, CancellationToken cancellation)
    {
        var database = state.Topology.Postgres!.Database;

        // The profile Observe knows no DBUser, and may not read pg_file_settings either.
        var role = state.Readings.Zabbix.Select(one => one.Settings.Value?.User).OfType<string>().FirstOrDefault();
        var ages = await postgres.GetDatabaseAgesAsync(primary, cancellation).ConfigureAwait(false);
        return await postgres.ReadInAsync(primary, PostgresClient.MaintenanceDatabase, QueryAsync, cancellation)
            .ConfigureAwait(false);

        async Task<WriteBlocks> QueryAsync(PostgresSession session, CancellationToken stop)
        {
            var holders = await session.QueryAsync(Tried, s_lock, Holder, stop, database).ConfigureAwait(false);
            var settings = role is null
                ? []
                : await session.QueryAsync(Tried, s_readOnly, Setting, stop, database, role).ConfigureAwait(false);
            return new(ages, holders.SingleOrDefault(), settings.SingleOrDefault());
        }
    }

    private static LockHolder Holder(DbDataReader row) =>
        new(row.GetInt32(0), row.SafeString(1), TimeSpan.FromSeconds(row.GetInt32(2)));

    private static ReadOnlySetting Setting(DbDataReader row) => new(row.SafeString(0), row.SafeString(1));
}

/// <param name="Process">Its process id; 0 for a prepared transaction.</param>
/// <param name="Session">Its role, application and state.</param>
/// <param name="Wait">The age of the oldest statement that waits for it.</param>
internal sealed record LockHolder(int Process, string Session, TimeSpan Wait);

/// <param name="Place">Where default_transaction_read_only is on, with a preposition.</param>
/// <param name="Target">What follows ALTER to reset it; empty for a file that no statement changes.</param>
internal sealed record ReadOnlySetting(string Place, string Target);
