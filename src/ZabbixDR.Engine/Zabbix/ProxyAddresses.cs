using System.Data.Common;
using Npgsql;

namespace ZabbixDR.Engine.Zabbix;

/// <summary>Where a proxy may be. Zabbix needs no address of an active proxy, so there may be none.</summary>
/// <param name="Name">The proxy's name.</param>
/// <param name="IsPassive">Whether the server connects to it. Its own Hostname is then of no importance.</param>
/// <param name="Addresses">
/// The addresses in its settings, and those of the monitored host of the same name. Some may be macros or networks.
/// </param>
internal sealed record ProxyAddresses(string Name, bool IsPassive, IReadOnlyList<string> Addresses)
{
    // Before 7.0, a proxy is a row of table hosts with one of these as its status.
    private const int Active = 5;
    private const int Passive = 6;

    /// <summary>Reads all proxies, by name.</summary>
    /// <exception cref="DrException">The tables cannot be read.</exception>
    public static async Task<IReadOnlyList<ProxyAddresses>> ReadAsync(
        PostgresSession session, CancellationToken cancellation)
    {
        if (await ZabbixSchema.FindAsync(session, cancellation).ConfigureAwait(false) is not { } schema)
        {
            return [];
        }

        var hosts = await CopyAsync("hosts", "hostid, host", row => (Id: row.Read<long>(), Name: Text(row)))
            .ConfigureAwait(false);
        var interfaces = await CopyAsync(
            "interface", "hostid, ip, dns", row => (Id: row.Read<long>(), Both: new[] { Text(row), Text(row) }))
            .ConfigureAwait(false);
        var known = hosts.Join(interfaces, host => host.Id, one => one.Id, (host, one) => (host.Name, one.Both))
            .ToLookup(host => host.Name, host => host.Both, StringComparer.OrdinalIgnoreCase);
        IEnumerable<ProxyAddresses?> proxies;
        try
        {
            const string Columns = "name, operating_mode, address, local_address, allowed_addresses";
            proxies = await CopyAsync("proxy", Columns, OfProxy).ConfigureAwait(false);
        }
        catch (DrException error)
            when (error.InnerException is DbException { SqlState: PostgresErrorCodes.UndefinedTable })
        {
            proxies = await CopyAsync("hosts", "host, status, proxy_address", OfHost).ConfigureAwait(false);
        }

        return
        [
            .. proxies.OfType<ProxyAddresses>().OrderBy(proxy => proxy.Name, StringComparer.Ordinal).Select(proxy =>
                proxy with { Addresses = [.. proxy.Addresses, .. known[proxy.Name].SelectMany(both => both)] }),
        ];

        Task<IReadOnlyList<T>> CopyAsync<T>(string table, string columns, Func<NpgsqlBinaryExporter, T> read) =>
            session.CopyAsync($"{schema.Quoted}.{table}", columns, read, cancellation);
    }

    private static ProxyAddresses OfProxy(NpgsqlBinaryExporter row) =>
        new(Text(row), row.Read<int>() == 1, [Text(row), Text(row), .. List(row)]);

    private static ProxyAddresses? OfHost(NpgsqlBinaryExporter row)
    {
        var (name, status, addresses) = (Text(row), row.Read<int>(), List(row));
        return status is Active or Passive ? new ProxyAddresses(name, status == Passive, addresses) : null;
    }

    private static string[] List(NpgsqlBinaryExporter row) =>
        Text(row).Replace("/32", "", StringComparison.Ordinal).Split(',', StringSplitOptions.TrimEntries);

    private static string Text(NpgsqlBinaryExporter row) => SafeText.Of(row.Read<string>());
}
