using ZabbixDR.Engine.Recovery.Steps.Postgres;
using ZabbixDR.Engine.Zabbix;

namespace ZabbixDR.Engine.Recovery.Steps.Examination;

/// <summary>What a server has. The same is read from the recovered server and from the one in use.</summary>
/// <param name="Tables">The tables of each database; null for a database that has not answered.</param>
/// <param name="Zabbix">What Zabbix's tables contain.</param>
/// <param name="Unread">What could not be read, each with the reason.</param>
internal sealed record DataSurvey(
    IReadOnlyDictionary<string, SurveyedTable[]?> Tables, ZabbixSurvey Zabbix, IReadOnlyList<string> Unread)
{
    private static readonly string s_tables =
        EmbeddedText.Read("list-tables.sql").Replace(":unlogged", UnloggedTables.OfDatabase, StringComparison.Ordinal);

    private static readonly string s_zabbix = string.Join(
        " UNION ALL ",
        new[] { "zabbix", "actions", "logins" }.Select(name => $"(\n{EmbeddedText.Read($"survey-{name}.sql")})"));

    // These parts serve only the decision on the cutover.
    private static readonly string[] s_uselessLater =
        [nameof(ZabbixSurvey.Version), nameof(ZabbixSurvey.LastRecordSets)];

    // The preparation reads these again.
    private static readonly string[] s_ofPreparation =
    [
        nameof(ZabbixSurvey.Running), nameof(ZabbixSurvey.OpenProblems), nameof(ZabbixSurvey.ResolvedProblems),
        nameof(ZabbixSurvey.StepsDone), nameof(ZabbixSurvey.UnsentAlerts), nameof(ZabbixSurvey.NewTasks),
        nameof(ZabbixSurvey.UpdatesRunCommands), nameof(ZabbixSurvey.Age), nameof(ZabbixSurvey.Accounts),
        nameof(ZabbixSurvey.ApiTokens), nameof(ZabbixSurvey.SecondFactors), nameof(ZabbixSurvey.Sessions),
        nameof(ZabbixSurvey.DeletedLogins),
    ];

    /// <summary>The survey of the server in use, for a recovery that stops it first.</summary>
    public static RunFile<DataSurvey> FileOf(string run) => new(run, "in-use");

    /// <summary>Reads what can be read.</summary>
    /// <exception cref="DrException">The server does not answer.</exception>
    public static async Task<DataSurvey> ReadAsync(QueriedServer server, CancellationToken cancellation)
    {
        var reading = ReadZabbixAsync(server, cancellation);
        var databases = await server.TryInEachAsync(
            database => server.ReadAsync<SurveyedTable[]>(database, s_tables, cancellation), cancellation)
            .ConfigureAwait(false);
        var tables = databases.ToDictionary(
            one => one.Database, one => one.Failure is null ? one.Value ?? [] : null, StringComparer.Ordinal);
        var unread = databases.Where(one => one.Failure is not null)
            .Select(one => $"database {one.Database} ({one.Failure})");
        var (zabbix, failures) = await reading.ConfigureAwait(false);
        return new DataSurvey(tables, zabbix, [.. unread, .. failures]);
    }

    /// <summary>Reads what can be read of Zabbix's tables.</summary>
    public static Task<(ZabbixSurvey Zabbix, IEnumerable<string> Unread)> ReadZabbixAsync(
        QueriedServer server, CancellationToken cancellation) =>
        ReadPartsAsync(server, s_zabbix, mayPostpone: server.IsCopy, cancellation);

    /// <summary>Reads only the parts that were <see cref="ZabbixSurvey.Locked"/>, after the recovery.</summary>
    public static async Task<DataSurvey> ReadLockedAsync(
        QueriedServer copy, IEnumerable<string> locked, CancellationToken cancellation)
    {
        var (zabbix, unread) = await ReadPartsAsync(copy, locked, cancellation).ConfigureAwait(false);
        return Of(zabbix, unread);
    }

    /// <summary>Reads what decides on alerts and logins.</summary>
    public static async Task<ZabbixSurvey> ReadActivityAsync(QueriedServer server, CancellationToken stop) =>
        (await ReadPartsAsync(server, [.. s_ofPreparation, nameof(ZabbixSurvey.TrapPosition)], stop)
            .ConfigureAwait(false)).Zabbix;

    /// <summary>Reads some properties of <see cref="ZabbixSurvey"/>.</summary>
    public static Task<(ZabbixSurvey Zabbix, IEnumerable<string> Unread)> ReadPartsAsync(
        QueriedServer server, IEnumerable<string> properties, CancellationToken cancellation)
    {
        var names = string.Join(", ", properties.Select(SqlText.Literal));
        var parts = $"SELECT * FROM ({s_zabbix}) parts WHERE name IN ({names})";
        return ReadPartsAsync(server, parts, mayPostpone: false, cancellation);
    }

    /// <summary>A survey of Zabbix's tables alone.</summary>
    public static DataSurvey Of(ZabbixSurvey zabbix, IEnumerable<string> unread) =>
        new(new Dictionary<string, SurveyedTable[]?>(), zabbix, [.. unread]);

    private static async Task<(ZabbixSurvey Zabbix, IEnumerable<string> Unread)> ReadPartsAsync(
        QueriedServer server, string parts, bool mayPostpone, CancellationToken cancellation)
    {
        var (results, failure) = await QueriedServer.TryAsync(
            () => server.OnZabbixAsync<ZabbixSurvey>(parts, null, cancellation)).ConfigureAwait(false);
        if (results is null)
        {
            return (new ZabbixSurvey(), [$"Zabbix's tables ({failure})"]);
        }

        string[] locked = mayPostpone ? [.. results.Locked.Except(s_uselessLater)] : [];
        string[] optional = [.. locked, nameof(ZabbixSurvey.DeletedLogins)];
        return (results.Found with { Locked = [.. locked.Except(s_ofPreparation)] }, results.ListFailures(optional));
    }
}

/// <summary>A table, with PostgreSQL's estimates of its rows.</summary>
/// <param name="Name">Its name, with the schema.</param>
/// <param name="Analyzed">Its rows by the last ANALYZE.</param>
/// <param name="Live">Its rows by the statistics of the running server.</param>
/// <param name="Parent">The table of which it is a partition or chunk; null for none.</param>
/// <param name="IsUnlogged">Whether a recovery empties it.</param>
/// <param name="IsChunk">Whether it is a chunk of a hypertable.</param>
internal sealed record SurveyedTable(
    string Name, long Analyzed, long Live, string? Parent = null, bool IsUnlogged = false, bool IsChunk = false);
