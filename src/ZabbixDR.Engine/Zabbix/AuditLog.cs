using System.Globalization;
using System.Text;
using System.Text.Json;
using ZabbixDR.Engine.Files;
using ZabbixDR.Engine.Nodes;
using ZabbixDR.Engine.Postgres;

namespace ZabbixDR.Engine.Zabbix;

/// <summary>
/// Reads Zabbix's audit log, with the transaction of each entry: Zabbix writes an entry in the transaction that makes
/// the change. The query runs with the privileges of the table's owner, in a transaction that is rolled back. Every
/// member throws the errors of <see cref="INode"/>.
/// </summary>
/// <param name="primary">The node of the primary. A standby cannot create the function that drops privileges.</param>
/// <param name="server">The connection settings.</param>
/// <param name="schema">Zabbix's schema.</param>
internal sealed class AuditLog(INode primary, PostgresSettings server, ZabbixSchema schema)
{
    private const string Deletions = "resourcetype IN (4, 30) AND action = 2";
    private static readonly string s_script = EmbeddedText.Read("read-audit-log.sql");
    private static readonly TimeSpan s_limit = TimeSpan.FromMinutes(10);

    // An entry has the time of another host's clock, and its transaction may commit much later.
    private static readonly TimeSpan s_margin = TimeSpan.FromHours(1);

    /// <summary>Reads the entries of some transactions, and all entries of that time that have no number.</summary>
    /// <param name="transactions">The numbers of the transactions.</param>
    /// <param name="first">The time of the first of them, roughly.</param>
    /// <param name="last">The time of the last of them, roughly.</param>
    /// <param name="cancellation">Ends the wait.</param>
    public Task<AuditEntries> OfTransactionsAsync(
        IEnumerable<uint> transactions, DateTimeOffset first, DateTimeOffset last, CancellationToken cancellation)
    {
        var (from, to) = ((first - s_margin).ToUnixTimeSeconds(), (last + s_margin).ToUnixTimeSeconds());
        var period = string.Create(CultureInfo.InvariantCulture, $"clock BETWEEN {from} AND {to}");
        return ReadAsync(period, $"ARRAY[{string.Join(',', transactions)}]", cancellation);
    }

    /// <summary>Reads the deletions of hosts and templates, oldest first.</summary>
    /// <param name="prefixes">Their technical names begin with one of these, in any case.</param>
    /// <param name="cancellation">Ends the wait.</param>
    public async Task<IReadOnlyList<ZabbixAuditEntry>> OfDeletionsAsync(
        IEnumerable<string> prefixes, CancellationToken cancellation)
    {
        var names = prefixes.Select(prefix => $"starts_with(lower(resourcename), lower({Literal(prefix)}))");
        var condition = $"{Deletions} AND ({string.Join(" OR ", names)})";
        return (await ReadAsync(condition, "NULL", cancellation).ConfigureAwait(false)).Entries;
    }

    /// <summary>Reads the deletions of hosts and templates in one transaction.</summary>
    public async Task<IReadOnlyList<ZabbixAuditEntry>> OfDeletionsAsync(
        uint transaction, CancellationToken cancellation)
    {
        var read = await ReadAsync(Deletions, $"ARRAY[{transaction}]", cancellation).ConfigureAwait(false);
        return [.. read.Entries.Where(entry => entry.Xid == transaction)];
    }

    private static string Literal(string text) => $"'{text.Replace("'", "''", StringComparison.Ordinal)}'";

    private async Task<AuditEntries> ReadAsync(string condition, string transactions, CancellationToken cancellation)
    {
        // Through standard input: the list of transactions can be too long for an argument.
        var variables = $"SELECT {Literal(condition)} AS condition, {Literal(transactions)} AS transactions \\gset\n";
        using var script = new MemoryStream(Encoding.UTF8.GetBytes(schema.SetVariable + variables + s_script));
        var psql = new ObservingCommand("psql", Psql.Arguments(server, server.Database))
        {
            User = server.User,
            Input = script,
            TimeLimit = s_limit,
            Title = "the search in Zabbix's audit log",
        };
        var lines = (await primary.RunAsync(psql, cancellation).ConfigureAwait(false)).Lines;
        var entries = lines.Where(line => line.StartsWith('{'))
            .Select(line => JsonSerializer.Deserialize<ZabbixAuditEntry>(SafeText.OfJson(line))!);
        return new AuditEntries([.. entries], IsOff: lines.Contains("false"));
    }
}

/// <summary>Entries of Zabbix's audit log.</summary>
/// <param name="Entries">The entries, oldest first.</param>
/// <param name="IsOff">Whether the log is switched off now.</param>
internal sealed record AuditEntries(IReadOnlyList<ZabbixAuditEntry> Entries, bool IsOff);
