using ZabbixDR.Engine.Files;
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

    private static readonly string s_zabbix = EmbeddedText.Read("survey-zabbix.sql");

    // These parts serve only the decision on the cutover.
    private static readonly string[] s_uselessLater =
        [nameof(ZabbixSurvey.Version), nameof(ZabbixSurvey.LastRecordSets)];

    /// <summary>The survey of the server in use, for a recovery that stops it first.</summary>
    public static RunFile<DataSurvey> FileOf(string run) => new(run, "in-use");

    /// <summary>Reads what can be read.</summary>
    /// <exception cref="DrException">The server does not answer.</exception>
    public static async Task<DataSurvey> ReadAsync(QueriedServer server, CancellationToken cancellation)
    {
        var reading = ReadZabbixAsync(server, cancellation);
        var tables = new Dictionary<string, SurveyedTable[]?>(StringComparer.Ordinal);
        var unread = new List<string>();
        foreach (var database in await server.ListDatabasesAsync(cancellation).ConfigureAwait(false))
        {
            // It may accept no connections.
            var (found, why) = await QueriedServer.TryAsync(
                () => server.ReadAsync<SurveyedTable[]>(database, s_tables, cancellation)).ConfigureAwait(false);
            tables[database] = why is null ? found ?? [] : null;
            unread.AddRange(why is null ? [] : [$"database {database} ({why})"]);
        }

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
        var names = string.Join(", ", locked.Select(SqlText.Literal));
        var parts = $"SELECT * FROM ({s_zabbix}) parts WHERE name IN ({names})";
        var (zabbix, unread) = await ReadPartsAsync(copy, parts, mayPostpone: false, cancellation)
            .ConfigureAwait(false);
        return Of(zabbix, unread);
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
        return (results.Found with { Locked = locked }, results.ListFailures(except: locked));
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

/// <summary>An object of Zabbix.</summary>
/// <param name="Id">Its id.</param>
/// <param name="Name">Its name.</param>
/// <param name="State">A short digest of the secrets and rights that it has; null for none.</param>
internal sealed record ZabbixObject(long Id, string Name, string? State = null);

/// <summary>The results of survey-zabbix.sql. What could not be read is null.</summary>
internal sealed record ZabbixSurvey
{
    /// <summary>
    /// The parts whose tables are locked in a recovered server. A recovery that pauses before the commit of a TRUNCATE
    /// or ALTER TABLE holds the locks of that transaction until it ends.
    /// </summary>
    public IReadOnlyList<string> Locked { get; init; } = [];

    public int? Version { get; init; }
    public IReadOnlyList<ZabbixObject>? Hosts { get; init; }
    public IReadOnlyList<ZabbixObject>? DiscoveredHosts { get; init; }
    public IReadOnlyList<ZabbixObject>? Templates { get; init; }
    public IReadOnlyList<ZabbixObject>? Proxies { get; init; }
    public IReadOnlyList<ZabbixObject>? Users { get; init; }

    /// <summary>The API tokens that work.</summary>
    public IReadOnlyList<ZabbixObject>? Tokens { get; init; }

    /// <summary>The maintenance periods that have not expired.</summary>
    public IReadOnlyList<ZabbixObject>? Maintenances { get; init; }

    /// <summary>The open problems of triggers.</summary>
    public IReadOnlyList<ZabbixObject>? Problems { get; init; }

    /// <summary>The hosts and items that low-level discovery no longer finds, and whose period is over.</summary>
    public IReadOnlyList<ZabbixObject>? Expired { get; init; }

    /// <summary>How far the server has read its file of SNMP traps; also null if it reads none.</summary>
    public IReadOnlyDictionary<string, string>? TrapPosition { get; init; }

    /// <summary>The requests in the last minutes of the audit log. Only a server in recovery lists them.</summary>
    public IReadOnlyList<string>? LastRecordSets { get; init; }

    /// <summary>Only a server in recovery tells them.</summary>
    public LostTransactions? Lost { get; init; }

    public long? Escalations { get; init; }

    /// <summary>The messages that are not sent yet.</summary>
    public long? Alerts { get; init; }

    /// <summary>The remote commands that wait for a proxy.</summary>
    public long? Commands { get; init; }

    /// <summary>The updates of problems whose actions have not run yet.</summary>
    public long? Updates { get; init; }

    /// <summary>The entries in the housekeeper's queue.</summary>
    public long? Deletions { get; init; }

    /// <summary>What the housekeeper deletes, each with its period; also null if it deletes nothing.</summary>
    public IReadOnlyList<string>? Periods { get; init; }

    /// <summary>The partitioned tables that can take no row of the present time; also null if there are none.</summary>
    public IReadOnlyList<string>? WithoutPartition { get; init; }
}
