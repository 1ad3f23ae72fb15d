using System.Data.Common;
using Npgsql;

namespace ZabbixDR.Engine.Zabbix;

/// <summary>Reads Zabbix's own state from its database through an open session.</summary>
public static class ZabbixDatabase
{
    private const string TableMissing = "42P01";
    private const string ColumnMissing = "42703";
    private const string NotPermitted = "42501";

    // A proxy has tables of its own since 7.0. Before, it was a host with status 5 or 6, and 6.0 has no host_rtdata.
    private static readonly (string Table, string Columns, int[] Kinds, string AccessTable, string AccessColumns)[]
        s_proxyTables =
        [
            ("proxy", "proxyid, name, operating_mode", [0, 1], "proxy_rtdata", "proxyid, lastaccess"),
            ("hosts", "hostid, host, status", [5, 6], "host_rtdata", "hostid, lastaccess"),
            ("hosts", "hostid, host, status", [5, 6], "hosts", "hostid, lastaccess"),
        ];

    /// <summary>
    /// Reads the nodes of the high-availability cluster. A server without high availability is one node without a name.
    /// </summary>
    /// <param name="session">An open session in Zabbix's database.</param>
    /// <param name="node">The node of the database server.</param>
    /// <exception cref="DrException"><c>ZabbixSchemaMissing</c>, <c>ZabbixUnreadable</c>.</exception>
    public static async Task<IReadOnlyList<ZabbixHaNode>> ReadHaNodesAsync(
        PostgresSession session, string node, CancellationToken cancellation)
    {
        var database = session.Connection.Database;
        try
        {
            var schema = await ZabbixSchema.FindAsync(session, cancellation).ConfigureAwait(false)
                ?? throw ZabbixSchemaMissing(node, database, null);
            var delay = await ReadFailoverDelayAsync(session, schema, node, cancellation).ConfigureAwait(false);
            var now = await ReadClockAsync(session, cancellation).ConfigureAwait(false);
            var nodes = await session.CopyAsync(
                $"{schema.Quoted}.ha_node",
                "lastaccess, name, address, port, status",
                row => HaNode(row, now, delay, node),
                cancellation).ConfigureAwait(false);
            return [.. nodes.OrderBy(one => one.Name, StringComparer.Ordinal)];
        }
        catch (DrException error) when (StateOf(error) is TableMissing or ColumnMissing)
        {
            throw ZabbixSchemaMissing(node, database, error);
        }
        catch (Exception error) when (error is DrException { InnerException: not null } or InvalidCastException)
        {
            throw ZabbixUnreadable(node, database, error.GetBaseException().Message, error);
        }
    }

    /// <summary>Reads the proxies. There are none where their tables are missing or not granted.</summary>
    /// <param name="session">An open session in Zabbix's database.</param>
    /// <exception cref="DrException">Those of <see cref="PostgresClient"/>: the proxies are unknown.</exception>
    public static async Task<IReadOnlyList<ZabbixProxy>> ReadProxiesAsync(
        PostgresSession session, CancellationToken cancellation)
    {
        if (await ZabbixSchema.FindAsync(session, cancellation).ConfigureAwait(false) is not { } schema)
        {
            return [];
        }

        foreach (var (table, columns, kinds, accessTable, accessColumns) in s_proxyTables)
        {
            try
            {
                var hosts = await session.CopyAsync(
                    $"{schema.Quoted}.{table}",
                    columns,
                    row => (Id: row.Read<long>(), Name: SafeText.Of(row.Read<string>()), Kind: row.Read<int>()),
                    cancellation).ConfigureAwait(false);
                var accesses = await session.CopyAsync(
                    $"{schema.Quoted}.{accessTable}",
                    accessColumns,
                    row => (Id: row.Read<long>(), Seconds: row.Read<int>()),
                    cancellation).ConfigureAwait(false);
                var now = await ReadClockAsync(session, cancellation).ConfigureAwait(false);
                var seen = accesses.ToDictionary(access => access.Id, access => access.Seconds);
                return
                [
                    .. hosts.Where(host => kinds.Contains(host.Kind))
                        .OrderBy(proxy => proxy.Name, StringComparer.Ordinal)
                        .Select(proxy => Proxy(proxy.Name, seen.GetValueOrDefault(proxy.Id), now)),
                ];
            }
            catch (Exception error) when (
                StateOf(error) is TableMissing or ColumnMissing or NotPermitted || error is InvalidCastException)
            {
                // Another version has other tables. Before 7.0, read-only users have no access to them.
            }
        }

        return [];
    }

    /// <summary>Reads the technical names of all hosts and templates.</summary>
    /// <exception cref="DrException"><c>ZabbixSchemaMissing</c>, and those of <see cref="PostgresClient"/>.</exception>
    internal static async Task<IReadOnlyList<string>> ReadHostNamesAsync(
        PostgresSession session, string node, CancellationToken cancellation)
    {
        var schema = await ZabbixSchema.FindAsync(session, cancellation).ConfigureAwait(false)
            ?? throw ZabbixSchemaMissing(node, session.Connection.Database, null);
        return await session.CopyAsync($"{schema.Quoted}.hosts", "host", row => row.Read<string>(), cancellation)
            .ConfigureAwait(false);
    }

    private static ZabbixProxy Proxy(string name, int seconds, DateTimeOffset now)
    {
        DateTimeOffset? seen = seconds == 0 ? null : DateTimeOffset.FromUnixTimeSeconds(seconds);
        return new ZabbixProxy { Name = name, LastAccess = seen, Age = seen is { } last ? AgeOf(last, now) : null };
    }

    // The column has whole seconds, so a report of the current second may seem to be in the future.
    private static TimeSpan AgeOf(DateTimeOffset seen, DateTimeOffset now) =>
        TimeSpan.FromSeconds(Math.Max(0, Math.Round((now - seen).TotalSeconds, 3)));

    private static ZabbixHaNode HaNode(NpgsqlBinaryExporter row, DateTimeOffset now, TimeSpan? delay, string node)
    {
        var seen = DateTimeOffset.FromUnixTimeSeconds(row.Read<int>());
        return new ZabbixHaNode
        {
            LastAccess = seen,

            // A report from a clock that was ahead must not look fresh until that time has come.
            Age = seen - now > TimeSpan.FromSeconds(5) ? now - seen : AgeOf(seen, now),

            // The exporter reads the columns in their order.
            Name = SafeText.Of(row.Read<string>()),
            Address = SafeText.Of(row.Read<string>()),
            Port = row.Read<int>(),
            Status = (ZabbixHaStatus)row.Read<int>(),
            FailoverDelay = delay,
            ReadFrom = node,
        };
    }

    private static async Task<TimeSpan?> ReadFailoverDelayAsync(
        PostgresSession session, ZabbixSchema schema, string node, CancellationToken cancellation)
    {
        try
        {
            var text = await ReadSettingAsync(session, schema, "ha_failover_delay", cancellation).ConfigureAwait(false);
            return ZabbixDuration.Parse(text ?? "") ?? throw ZabbixUnreadable(
                node, session.Connection.Database, $"ha_failover_delay is '{text}'", null);
        }
        catch (DrException error) when (StateOf(error) is NotPermitted)
        {
            // Read-only users have no access to table settings, because it also holds the session key.
            return null;
        }
    }

    // A setting is a column of table config in 6.0 and 7.0, and a row of table settings since 7.4.
    internal static async Task<string?> ReadSettingAsync(
        PostgresSession session, ZabbixSchema schema, string name, CancellationToken cancellation)
    {
        try
        {
            var values = await session
                .CopyAsync($"{schema.Quoted}.config", name, row => row.Read<string>(), cancellation)
                .ConfigureAwait(false);
            return values is [var value, ..] ? value : null;
        }
        catch (DrException error) when (StateOf(error) is TableMissing or ColumnMissing)
        {
            var settings = await session.CopyAsync(
                $"{schema.Quoted}.settings",
                "name, value_str",
                row => (Name: row.Read<string>(), Value: row.Read<string>()),
                cancellation).ConfigureAwait(false);
            return settings.FirstOrDefault(setting => setting.Name == name).Value;
        }
    }

    private static async Task<DateTimeOffset> ReadClockAsync(PostgresSession session, CancellationToken cancellation)
    {
        var times = await session.QueryAsync(
            "Reading PostgreSQL's clock", "SELECT clock_timestamp()", row => row.GetDateTime(0), cancellation)
            .ConfigureAwait(false);
        return times[0];
    }

    private static string? StateOf(Exception error) => (error.InnerException as DbException)?.SqlState;

    /// <error>The database is not that of Zabbix 6.0 or later.</error>
    private static DrException ZabbixSchemaMissing(string node, string database, Exception? cause) => DrException.Of(
        DrErrorKind.InvalidData,
        node,
        $"Reading Zabbix's HA nodes from database {database}",
        cause?.GetBaseException().Message ?? "no schema has Zabbix's tables, such as ha_node",
        "This is not a Zabbix database of version 6.0 or later. "
            + "Correct postgres.database in the topology file, or restore the database. "
            + "Zabbix on MySQL, MariaDB or Oracle is not supported.",
        cause);

    /// <error>Zabbix's HA nodes cannot be read from the database.</error>
    private static DrException ZabbixUnreadable(
        string node, string database, string cameBack, Exception? cause) =>
        DrException.Of(
            DrErrorKind.Remote,
            node,
            $"Reading Zabbix's HA nodes from database {database}",
            cameBack,
            "Check PostgreSQL's log on that node.",
            cause);
}
