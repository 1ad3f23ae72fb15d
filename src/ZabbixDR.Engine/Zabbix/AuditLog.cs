namespace ZabbixDR.Engine.Zabbix;

/// <summary>
/// Reads Zabbix's audit log, with the transaction that wrote each entry. Except in low-level discovery, that one also
/// makes the change. The query runs with the privileges of the table's owner, in a transaction that is rolled back.
/// Every member throws the errors of <see cref="INode"/>.
/// </summary>
/// <param name="primary">The node of the primary. A standby cannot create the function that drops privileges.</param>
/// <param name="server">The connection settings.</param>
/// <param name="schema">Zabbix's schema.</param>
internal sealed class AuditLog(INode primary, PostgresSettings server, ZabbixSchema schema)
{
    private const string Deletions = "resourcetype IN (4, 30) AND action = 2";
    private const string ServerDeletions = "action = 2 AND ip = ''";
    private static readonly string s_script = EmbeddedText.Read("read-audit-log.sql");

    // An entry has the time of another host's clock, and its transaction may commit much later.
    private static readonly TimeSpan s_margin = TimeSpan.FromHours(1);

    /// <summary>Reads the entries of some transactions, and all entries of that time that have no number.</summary>
    /// <param name="transactions">The numbers of the transactions.</param>
    /// <param name="first">The time of the first of them, roughly.</param>
    /// <param name="last">The time of the last of them, roughly.</param>
    public Task<AuditEntries> OfTransactionsAsync(
        IEnumerable<uint> transactions, DateTimeOffset first, DateTimeOffset last, CancellationToken cancellation)
    {
        return ReadAsync(Between(first, last), $"ARRAY[{string.Join(',', transactions)}]", cancellation);
    }

    /// <summary>
    /// Reads the entries around a period that may match wildcard patterns, with all changes of LLD rules and all
    /// deletions by the server.
    /// </summary>
    public Task<AuditEntries> OfPatternsAsync(
        IEnumerable<string> names, IEnumerable<string> users, DateTimeOffset first, DateTimeOffset last,
        CancellationToken cancellation)
    {
        var wanted = $"({MayMatch("resourcename", names)}) AND ({MayMatch("username", users)}) "
            + $"OR resourcetype IN ({ZabbixAuditResource.LldRule:D}, {ZabbixAuditResource.LldRulePrototype:D}) "
            + $"AND action = 1 OR {ServerDeletions}";
        return ReadAsync($"{Between(first, last)} AND ({wanted})", "NULL", cancellation);
    }

    /// <summary>Reads what the Zabbix server has deleted around a period.</summary>
    public Task<AuditEntries> OfServerDeletionsAsync(
        DateTimeOffset first, DateTimeOffset last, CancellationToken cancellation) =>
        ReadAsync($"{Between(first, last)} AND {ServerDeletions}", "NULL", cancellation);

    /// <summary>Reads the deletions of hosts and templates, oldest first.</summary>
    /// <param name="prefixes">Their technical names begin with one of these, in any case.</param>
    public async Task<IReadOnlyList<ZabbixAuditEntry>> OfDeletionsAsync(
        IEnumerable<string> prefixes, CancellationToken cancellation)
    {
        var names = prefixes.Select(SqlText.Literal)
            .Select(text => $"starts_with(lower(resourcename), lower({text}))");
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

    /// <summary>Reads the entries of transactions, with the fields that each update changed.</summary>
    /// <param name="transactions">Their numbers, each with its rough time if that is known.</param>
    public async Task<ILookup<uint?, DetailedAuditEntry>> WithDetailsAsync(
        IReadOnlyList<(uint Xid, DateTimeOffset? Time)> transactions, CancellationToken cancellation)
    {
        var times = transactions.Select(one => one.Time).OfType<DateTimeOffset>().ToList();
        var condition = times.Count == transactions.Count ? Between(times.Min(), times.Max()) : "TRUE";
        var numbers = $"ARRAY[{string.Join(',', transactions.Select(one => one.Xid))}]";
        var (entries, _) = await QueryAsync(condition, numbers, withDetails: true, cancellation).ConfigureAwait(false);
        return entries.ToLookup(one => one.Entry.Xid);
    }

    /// <summary>Reads what users have added, updated and deleted since a time. The server has no address.</summary>
    public async Task<(IReadOnlyList<DetailedAuditEntry> Entries, bool IsOff)> OfUsersAsync(
        DateTimeOffset since, CancellationToken cancellation)
    {
        var condition = string.Create(
            CultureInfo.InvariantCulture, $"clock >= {since.ToUnixTimeSeconds()} AND action <= 2 AND ip <> ''");
        var read = await QueryAsync(condition, "NULL", withDetails: true, cancellation).ConfigureAwait(false);
        return (read.Entries, read.Logged == "off");
    }

    /// <summary>How many objects went with some deleted hosts, if each host of a request had as many.</summary>
    public async Task<int> EstimateObjectsAsync(List<ZabbixAuditEntry> hosts, CancellationToken cancellation)
    {
        var sets = string.Join(',', hosts.Select(entry => entry.RecordSet).Distinct().Select(SqlText.Literal));
        var query = $"SELECT (count(*) * {hosts.Count} / greatest(count(*) FILTER (WHERE {Deletions}), 1))::text "
            + $"FROM {schema.Quoted}.auditlog WHERE recordsetid IN ({sets}) "
            + $"AND {Between(hosts.Min(entry => entry.Time), hosts.Max(entry => entry.Time))}";
        var lines = await new OwnerQuery(primary, server, schema).SelectAsync(query, cancellation)
            .ConfigureAwait(false);
        return int.Parse(lines[^1], CultureInfo.InvariantCulture);
    }

    // Beyond ASCII, PostgreSQL and PowerShell may differ in the case of a letter. So only the plain start counts.
    private static string MayMatch(string column, IEnumerable<string> patterns) => string.Join(
        " OR ",
        patterns.DefaultIfEmpty("*")
            .Select(pattern => pattern.TakeWhile(one => char.IsAsciiLetterOrDigit(one) || one is '-' or '_' or '.'))
            .Select(start => SqlText.Literal(string.Concat(start).ToUpperInvariant()))
            .Select(start => $"starts_with(upper({column} COLLATE \"C\"), {start})"));

    private static string Between(DateTimeOffset first, DateTimeOffset last) => string.Create(
        CultureInfo.InvariantCulture,
        $"clock BETWEEN {(first - s_margin).ToUnixTimeSeconds()} AND {(last + s_margin).ToUnixTimeSeconds()}");

    private async Task<AuditEntries> ReadAsync(string condition, string transactions, CancellationToken cancellation)
    {
        var (entries, logged) = await QueryAsync(condition, transactions, withDetails: false, cancellation)
            .ConfigureAwait(false);
        return new([.. entries.Select(one => one.Entry)], IsOff: logged == "off", OmitsServer: logged == "users");
    }

    private async Task<(IReadOnlyList<DetailedAuditEntry> Entries, string Logged)> QueryAsync(
        string condition, string transactions, bool withDetails, CancellationToken cancellation)
    {
        var variables = $"SELECT {SqlText.Literal(condition)} AS condition, "
            + $"{SqlText.Literal(transactions)} AS transactions, '{withDetails}' AS with_details \\gset\n";
        var (entries, texts, logged) = (new List<DetailedAuditEntry>(), new Dictionary<string, string>(), "");
        await new OwnerQuery(primary, server, schema)
            .RunAsync("the search in Zabbix's audit log", variables + s_script, Add, cancellation)
            .ConfigureAwait(false);
        return (entries, logged);

        void Add(string line)
        {
            logged = line is "off" or "users" ? line : logged;
            if (line.StartsWith('{'))
            {
                var entry = JsonSerializer.Deserialize<ZabbixAuditEntry>(SafeText.OfJson(line))!;
                var details = withDetails
                    ? $"{JsonSerializer.Deserialize<JsonElement>(line).GetProperty("Details")}"
                    : "";
                entries.Add(new(
                    entry with
                    {
                        User = Shared(entry.User),
                        Address = Shared(entry.Address),
                        Name = Shared(entry.Name),
                        RecordSet = Shared(entry.RecordSet),
                    },
                    Shared(details)));
            }
        }

        // A mass operation has an entry for each item, with much the same texts.
        string Shared(string text) => texts.TryAdd(text, text) ? text : texts[text];
    }
}

/// <summary>An entry of Zabbix's audit log, and the JSON of its changed fields; empty if that is not known.</summary>
internal sealed record DetailedAuditEntry(ZabbixAuditEntry Entry, string Details);

/// <summary>Entries of Zabbix's audit log.</summary>
/// <param name="Entries">The entries, oldest first.</param>
/// <param name="IsOff">Whether the log is switched off now.</param>
/// <param name="OmitsServer">Whether it has only what users do, because "Log system actions" is off now.</param>
internal sealed record AuditEntries(IReadOnlyList<ZabbixAuditEntry> Entries, bool IsOff, bool OmitsServer);
