using System.Buffers;
using System.Globalization;
using ZabbixDR.Engine.Postgres;
using ZabbixDR.Engine.Recovery.Copy;
using ZabbixDR.Engine.Recovery.ZabbixUndo;
using ZabbixDR.Engine.Recovery.ZabbixUndo.Change;
using ZabbixDR.Engine.Recovery.ZabbixUndo.Values;
using ZabbixDR.Engine.Zabbix;

namespace ZabbixDR.Engine.Lab.Tests.Zabbix;

/// <summary>
/// A transaction in a sample database. A second database has rolled the same statements back. Its rows are then as in a
/// copy that was recovered to just before the commit.
/// </summary>
internal sealed class SampleChange(PlainPostgres postgres, PostgresSettings live)
{
    // Without what Zabbix records by itself. A set of groups may get a new id, so the rights are compared.
    private const string Dump =
        """
        SELECT format('SELECT %L, to_jsonb(one) - %L::text[] FROM %I one ORDER BY 2',
            tablename, CASE WHEN tablename ~ '^trigger(s|_rtdata)$' THEN '{value}' ELSE '{}' END, tablename)
        FROM pg_tables WHERE schemaname = 'public'
            AND tablename !~ '^(changelog|auditlog|sessions|permission|.*[hu]gset.*)$' ORDER BY tablename \gexec
        SELECT hostid, userid, permission
        FROM permission JOIN host_hgset USING (hgsetid) JOIN user_ugset USING (ugsetid) ORDER BY 1, 2;
        SELECT hash FROM hgset UNION ALL SELECT hash FROM ugset ORDER BY 1;
        """;

    // The newest first.
    private readonly List<(uint Xid, PostgresSettings Copy, byte[] NewRows)> _made = [];

    /// <summary>The rows of all tables before the change.</summary>
    public string Before { get; private set; } = "";

    public static async Task<SampleChange> MakeAsync(
        PlainPostgres postgres, string version, string statements, string preparation = "")
    {
        var live = await postgres.CreateAsync(version);
        var before = await postgres.QueryAsync(live.Database, $"{preparation};\n{Dump}");
        var change = new SampleChange(postgres, live) { Before = before };
        await change.AddAsync(statements);
        return change;
    }

    /// <summary>Commits another transaction of the same mistake.</summary>
    public async Task AddAsync(string statements)
    {
        var copy = await postgres.CreateAsync(live.Database);
        var xid = await RunAsync(copy, "ROLLBACK");
        var committed = await RunAsync(live, "COMMIT");
        _made.Insert(0, (xid, copy, await ReadAsync(live, TransactionRows.ReadNew(await SchemaAsync(), committed))));

        async Task<uint> RunAsync(PostgresSettings server, string end) => uint.Parse(
            await postgres.QueryAsync(server.Database, $"BEGIN; {statements}; SELECT txid_current(); {end};"),
            CultureInfo.InvariantCulture);
    }

    public Task<string> QueryAsync(string sql) => postgres.QueryAsync(live.Database, sql);

    public Task<T[]> SelectAsync<T>(string query) =>
        OwnerQuery.ReadAsync<T>(postgres.Node, live, query, CancellationToken.None);

    public Task<string> DumpAsync() => QueryAsync(Dump);

    public async Task<UndoResult> UndoAsync(bool overwrites = false) =>
        Assert.Single(await UndoAllAsync(overwrites));

    public Task<IReadOnlyList<UndoResult>> UndoAllAsync(bool overwrites = false, bool isPreview = false)
    {
        var entry = new ZabbixAuditEntry
        {
            Time = DateTimeOffset.UtcNow,
            User = "Admin",
            Address = "",
            Action = ZabbixAuditAction.Update,
            Resource = ZabbixAuditResource.Host,
            ResourceId = 11,
            Name = "web01's :xid \\",
            RecordSet = "",
        };
        var options = new UndoOptions(new()) { Overwrites = overwrites, IsPreview = isPreview };
        return WriteAsync(xid => new ZabbixChange(xid, [new(entry, "")]), options);
    }

    public async Task<UndoResult> RestoreHostAsync(string name, bool renames = false) => Assert.Single(await WriteAsync(
        xid => new HostMistake(xid, null, [new HostName(name)], ""), new(new()) { RenamesNewHost = renames }));

    /// <summary>Merges values of history_uint from before the oldest transaction.</summary>
    public async Task<(long Found, long Added, IEnumerable<long> MissingItems)> MergeAsync(
        Func<ZabbixSchema, uint, ValueSelection> select)
    {
        var (schema, (xid, copy, _)) = (await SchemaAsync(), _made[^1]);
        var table = ValueTables.Parse(await QueryAsync(ValueTables.Script(schema)))
            .Single(one => one.Name == "history_uint");
        var rows = await ReadAsync(copy, select(schema, xid).Scripts(schema, xid, [table.Name])[0]);
        using var transaction = new CopyTransaction(postgres.Node, live, TimeSpan.FromMinutes(2), null);
        var items = new ExistingItems(new OwnerQuery(postgres.Node, live, schema).SelectAsync, schema);
        var reader = new ValueReader(
            (_, _, _) => Task.FromResult<ReadOnlyMemory<byte>>(rows), table, items.ContainsAsync);
        var added = 0L;
        var merge = new ValueMerge(transaction, schema, table)
        {
            AfterSlice = (_, _, count, _) => Task.FromResult(added += count),
        };
        await merge.RunAsync([reader], default);
        return (reader.Rows, added, reader.MissingItems);
    }

    /// <summary>The warnings after a value of each item came back to history_uint, with an age of some days.</summary>
    public async Task<string[]> WarnOfExpiryAsync(int days)
    {
        var (schema, expired) = (await SchemaAsync(), new ExpiredValues(new("history_uint", [], false, null)));
        var clock = (int)DateTimeOffset.UtcNow.AddDays(-days).ToUnixTimeSeconds();
        expired.Add(new() { [101] = clock, [102] = clock });
        return await expired.WarnAsync(new OwnerQuery(postgres.Node, live, schema).SelectAsync, schema, default);
    }

    private async Task<IReadOnlyList<UndoResult>> WriteAsync(Func<uint, IMistake> describe, UndoOptions options)
    {
        var (schema, mistakes) = (await SchemaAsync(), new List<(IMistake, TransactionRows)>());
        foreach (var (xid, copy, newRows) in _made)
        {
            var scripts = TransactionRows.ReadOld(schema, xid, isWhole: describe(xid) is ZabbixChange);
            var (old, version) = (await ReadAsync(copy, scripts[0]), await ReadAsync(copy, scripts[1]));
            mistakes.Add((describe(xid), new(PackedRows.Of(old), PackedRows.Of(version), PackedRows.Of(newRows))));
        }

        using var transaction = new CopyTransaction(postgres.Node, live, TimeSpan.FromMinutes(2), null);
        var results = await new UndoTransaction(transaction, schema, options).RunAsync(mistakes, default);
        if (!options.IsPreview && results[^1].Items is [_, ..] items)
        {
            await MergeAsync((_, _) => ValueSelection.Of(items));
        }

        return results;
    }

    // As on a standby, nothing can be written.
    private async Task<byte[]> ReadAsync(PostgresSettings server, string script)
    {
        var text = $"SET default_transaction_read_only = on; SET jit = off;\n{script}";
        var read = new Psql(server) { Role = "zabbix" }.WithScript("the test", text);
        return (await read.RunAsync(postgres.Node, default)).Bytes.ToArray();
    }

    private async Task<ZabbixSchema> SchemaAsync() => ZabbixSchema.Parse([await QueryAsync(ZabbixSchema.Query)])[0];
}
