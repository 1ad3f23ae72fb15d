using ZabbixDR.Engine.Recovery.Steps.Postgres;

namespace ZabbixDR.Engine.Recovery.Steps.Examination;

/// <summary>
/// The retention that recoveries have suspended. It is a setting of Zabbix's database, so it follows the data through
/// failovers and backups, and tells it from what the user has turned off on purpose.
/// </summary>
/// <param name="Housekeeper">The parts of the housekeeper, such as history.</param>
/// <param name="Jobs">The jobs of extensions.</param>
internal sealed record SuspendedRetention(IReadOnlyList<string> Housekeeper, IReadOnlyList<RetentionJob> Jobs)
{
    public const string Setting = "zabbixdr.suspended_retention";

    public const string ResumeHousekeeper = "Correct the storage periods, and enable it again in Zabbix's "
        + "housekeeping settings. The database grows until then.";

    public int Version { get; init; } = 1;

    /// <summary>Reads what is still suspended; null if no recovery has suspended anything.</summary>
    public static async Task<SuspendedRetention?> ReadCurrentAsync(QueriedServer server, CancellationToken stop)
    {
        if (await ReadAsync(server, stop).ConfigureAwait(false) is not { } recorded)
        {
            return null;
        }

        var (zabbix, _) = await DataSurvey.ReadPartsAsync(server, [nameof(ZabbixSurvey.Periods)], stop)
            .ConfigureAwait(false);
        var (active, _) = await RetentionJob.FindAsync(server, stop).ConfigureAwait(false);
        return new(
            [.. recorded.Housekeeper.Except((zabbix.Periods ?? []).Select(RetentionRisk.SubjectOf))],
            [.. recorded.Jobs.ExceptBy(active.Select(Key), Key)]);
    }

    public async Task RecordAsync(QueriedServer copy, CancellationToken cancellation)
    {
        var earlier = await ReadAsync(copy, cancellation).ConfigureAwait(false) ?? this;
        var all = new SuspendedRetention(
            [.. Housekeeper.Union(earlier.Housekeeper)], [.. Jobs.UnionBy(earlier.Jobs, Key)]);
        var (database, value) = (copy.Settings.Database, SqlText.Literal(JsonSerializer.Serialize(all)));
        var statement = $"ALTER DATABASE {SqlText.Identifier(database)} SET {Setting} = {value}";
        await new ChangedServer(copy).WriteAsync(database, statement, cancellation).ConfigureAwait(false);
    }

    private static (string?, string) Key(RetentionJob job) => (job.Owner?.Database, job.Suspend);

    private static Task<SuspendedRetention?> ReadAsync(QueriedServer server, CancellationToken cancellation) =>
        server.ReadAsync<SuspendedRetention>(
            server.Settings.Database, $"SELECT current_setting('{Setting}', true)", cancellation);
}
