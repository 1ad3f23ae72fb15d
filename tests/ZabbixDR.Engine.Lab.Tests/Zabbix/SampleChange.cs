using System.Globalization;
using ZabbixDR.Engine.Recovery.Copy;
using ZabbixDR.Engine.Recovery.Host;
using ZabbixDR.Engine.Recovery.Host.Change;
using ZabbixDR.Engine.Zabbix;

namespace ZabbixDR.Engine.Lab.Tests.Zabbix;

/// <summary>
/// A transaction in a sample database. A second database has rolled the same statements back. Its rows are then as in a
/// copy that was recovered to just before the commit.
/// </summary>
internal sealed class SampleChange(PlainPostgres postgres, PostgresSettings live, PostgresSettings copy)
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

    private uint _xid;
    private byte[] _newRows = [];

    /// <summary>The rows of all tables before the change.</summary>
    public string Before { get; private set; } = "";

    public static async Task<SampleChange> MakeAsync(
        PlainPostgres postgres, string version, string statements, string preparation = "")
    {
        var live = await postgres.CreateAsync(version);
        var before = await postgres.QueryAsync(live.Database, $"{preparation};\n{Dump}");
        var copy = await postgres.CreateAsync(live.Database);
        var change = new SampleChange(postgres, live, copy) { Before = before };
        change._xid = await RunAsync(copy, "ROLLBACK");
        var committed = await RunAsync(live, "COMMIT");
        using var rows = await ChangeTransaction
            .ReadNewRowsAsync(change.AsCopy(live), await change.SchemaAsync(), committed, default);
        change._newRows = rows.ToArray();
        return change;

        async Task<uint> RunAsync(PostgresSettings server, string end) => uint.Parse(
            await postgres.QueryAsync(server.Database, $"BEGIN; {statements}; SELECT txid_current(); {end};"),
            CultureInfo.InvariantCulture);
    }

    public Task<string> QueryAsync(string sql) => postgres.QueryAsync(live.Database, sql);

    public Task<string> DumpAsync() => QueryAsync(Dump);

    public async Task<HostTransaction.Result> UndoAsync(bool overwrites = false)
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
        using var rows = new MemoryStream(_newRows);
        return await WriteAsync(new ChangeTransaction(new(_xid, [new(entry, "")]), rows, overwrites).FillAsync);
    }

    public Task<HostTransaction.Result> RestoreHostAsync(string name) =>
        WriteAsync((work, stop) => work.RestoreAsync(new(_xid, null, [new HostName(name)], ""), null, stop));

    private async Task<HostTransaction.Result> WriteAsync(
        Func<HostTransaction, CancellationToken, Task<HostTransaction.Result>> fill)
    {
        var (schema, source) = (await SchemaAsync(), AsCopy(copy));
        var tables = ValueTables.Parse(await source.AskAsync(ValueTables.Script(schema), default));
        using var transaction = new CopyTransaction(source, postgres.Node, live, null);
        HostTransaction.Result? result = null;
        await transaction.RunAsync(
            async stop => result = await fill(new HostTransaction(transaction, schema, schema, tables), stop), default);
        return result!;
    }

    private DatabaseCopy AsCopy(PostgresSettings server) =>
        new(postgres.Node, server, "", TimeSpan.FromMinutes(2)) { Role = "zabbix" };

    private async Task<ZabbixSchema> SchemaAsync() => ZabbixSchema.Parse([await QueryAsync(ZabbixSchema.Query)])[0];
}
