using ZabbixDR.Engine.Recovery.Steps.Postgres;

namespace ZabbixDR.Engine.Recovery.Steps.Ids;

/// <summary>The last ids that a server has given out.</summary>
/// <param name="Zabbix">Those of Zabbix's tables, by TABLE.COLUMN.</param>
/// <param name="Sequences">The values of the sequences, by database and name. Descending ones are negated.</param>
/// <param name="Unread">What could not be read, each with the reason.</param>
internal sealed partial record IdCounters(
    Dictionary<string, decimal> Zabbix,
    Dictionary<string, Dictionary<string, decimal>> Sequences,
    IReadOnlyList<string> Unread)
{
    /// <summary>The ids that are skipped. The service gives out more between the reading and its stop.</summary>
    public const int Margin = 10_000;

    // More than any server gives out of one kind: at once, and then in each second.
    private const int Burst = 10_000_000, Rate = 100;

    private static readonly string s_read = EmbeddedText.Read("read-ids.sql");
    private static readonly string s_advance = EmbeddedText.Read("advance-ids.sql");
    private static readonly string s_sequences = EmbeddedText.Read("sequences.sql");

    /// <summary>The counters that the recovered data has been advanced for, or is to be.</summary>
    public static RunFile<IdCounters> FileOf(string run) => new(run, "ids");

    /// <summary>Reads what can be read.</summary>
    public static async Task<IdCounters> ReadAsync(QueriedServer server, CancellationToken cancellation)
    {
        var query = s_sequences + "SELECT json_strip_nulls(json_object_agg("
            + "name, sign * pg_sequence_last_value(seqrelid))) FROM sequences";
        var reading = QueriedServer.TryAsync(
            () => server.OnZabbixAsync<Dictionary<string, decimal>>(s_read, null, cancellation));
        var (answers, listFailure) = await QueriedServer.TryAsync(() => server.TryInEachAsync(
            database => server.ReadAsync<Dictionary<string, decimal>>(database, query, cancellation), cancellation))
            .ConfigureAwait(false);
        var databases = answers ?? [];
        var sequences = databases.Where(one => one.Value is { Count: > 0 })
            .ToDictionary(one => one.Database, one => one.Value!, StringComparer.Ordinal);
        var (zabbix, zabbixFailure) = await reading.ConfigureAwait(false);
        string?[] unread =
            [zabbixFailure, listFailure, .. zabbix?.ListFailures() ?? [], .. databases.Select(one => one.Failure)];
        return new IdCounters(zabbix?.Found ?? [], sequences, [.. unread.OfType<string>()]);
    }

    /// <summary>The counters that a server with these can have reached some time later.</summary>
    public IdCounters After(TimeSpan time)
    {
        var given = Burst + (Rate * (decimal)Math.Ceiling(time.TotalSeconds));
        var others = Sequences.Values.SelectMany(some => some.Keys).Where(name => !OfZabbix().IsMatch(name)).ToList();
        string[] doubt = others is [] ? [] : [$"only {Margin} values of {NameList.Of(others, 5)} are skipped"];
        return this with
        {
            Zabbix = Zabbix.ToDictionary(counter => counter.Key, counter => counter.Value + given),
            Unread = [.. Unread, .. doubt],
        };
    }

    /// <summary>Whether data that was advanced for these counters gives out none of the later ones again.</summary>
    public bool Covers(IdCounters later)
    {
        return Within(Zabbix, later.Zabbix)
            && later.Sequences.All(database => Within(Sequences.GetValueOrDefault(database.Key) ?? [], database.Value));

        static bool Within(Dictionary<string, decimal> known, Dictionary<string, decimal> now) =>
            now.All(counter => known.TryGetValue(counter.Key, out var value) && counter.Value <= value + Margin);
    }

    /// <summary>Makes a recovered server go on after these counters and the margin. None goes backwards.</summary>
    /// <returns>What could not be advanced, each with the reason.</returns>
    public async Task<IReadOnlyList<string>> AdvanceAsync(QueriedServer copy, CancellationToken cancellation)
    {
        var changed = new ChangedServer(copy);
        var listing = copy.ListDatabasesAsync(cancellation);
        var limits = Zabbix.ToDictionary(counter => counter.Key, counter => counter.Value + Margin);
        var (zabbix, zabbixFailure) = limits.Count == 0
            ? default
            : await QueriedServer.TryAsync(() => changed.OnZabbixAsync<JsonElement>(s_advance, limits, cancellation))
                .ConfigureAwait(false);
        List<string?> failures = [zabbixFailure, .. zabbix?.ListFailures() ?? []];
        var databases = await listing.ConfigureAwait(false);
        foreach (var (database, values) in Sequences.Where(database => databases.Contains(database.Key)))
        {
            var (_, failure) = await QueriedServer.TryAsync(
                () => changed.WriteAsync(database, SetSequences(values), cancellation)).ConfigureAwait(false);
            failures.Add(failure);
        }

        return [.. failures.OfType<string>()];
    }

    // Nothing outside the database keeps their values.
    [GeneratedRegex(@"\.(changelog_changelogid|housekeeper_housekeeperid|proxy_[a-z]+_id)_seq\z")]
    private static partial Regex OfZabbix();

    // A sequence with little room, such as one of type smallint, gets no margin.
    private static string SetSequences(Dictionary<string, decimal> values) =>
        $"""
        {s_sequences}SELECT json_agg(setval(seqrelid, (sign * goal)::bigint))
        FROM sequences JOIN json_each_text({SqlText.Literal(JsonSerializer.Serialize(values))}) ON key = name,
            LATERAL (SELECT least(last, value::numeric
                + CASE WHEN (last - value::numeric) / step > 100 * {Margin} THEN step * {Margin} ELSE 0 END)) _ (goal)
        WHERE coalesce(goal > sign * pg_sequence_last_value(seqrelid), true)
        """;
}
