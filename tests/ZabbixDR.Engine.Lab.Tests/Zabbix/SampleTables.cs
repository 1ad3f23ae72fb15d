using ZabbixDR.Engine.Recovery.Copy;
using ZabbixDR.Engine.Recovery.Copy.Drill;
using ZabbixDR.Engine.Recovery.Table;

namespace ZabbixDR.Engine.Lab.Tests.Zabbix;

/// <summary>A database whose tables are restored. A copy of it stands for the database at the target.</summary>
internal sealed class SampleTables(PlainPostgres postgres, PostgresSettings live) : IProgress<OperationMessage>
{
    private const string Trace = "run by a superuser";

    // Functions of the owner that a superuser would find before PostgreSQL's own, or run through an index or a type.
    private const string Functions =
        $"""
        CREATE FUNCTION planted(int) RETURNS int IMMUTABLE LANGUAGE plpgsql AS $f$ BEGIN
          IF current_setting('is_superuser') = 'on' THEN RAISE LOG '{Trace}'; END IF; RETURN $1; END $f$;
        CREATE FUNCTION public.quote_ident(text) RETURNS text LANGUAGE plpgsql AS $f$ BEGIN
          PERFORM public.planted(1); RETURN pg_catalog.quote_ident($1); END $f$;
        """;

    private int _traces;

    /// <summary>The warnings of the last restore.</summary>
    public List<string> Warnings { get; } = [];

    public static async Task<SampleTables> MakeAsync(PlainPostgres postgres, string tables, bool hasTimescale = false)
    {
        var live = await postgres.CreateAsync("template0");
        if (hasTimescale)
        {
            await postgres.QueryAsync(live.Database, "CREATE EXTENSION timescaledb", "postgres");
        }

        await postgres.QueryAsync(live.Database, Functions + tables);
        var sample = new SampleTables(postgres, live);
        await sample.PreferPublicAsync(live);

        // A test that finds no trace must be able to find one.
        var before = await postgres.CountInLogAsync(Trace);
        await postgres.QueryAsync(live.Database, "SELECT quote_ident('a')", "postgres");
        sample._traces = await postgres.CountInLogAsync(Trace);
        Assert.Equal(before + 1, sample._traces);
        return sample;
    }

    /// <summary>Runs statements as the owner of the tables.</summary>
    public Task<string> QueryAsync(string sql) => postgres.QueryAsync(live.Database, sql);

    /// <summary>Makes a copy, and then the mistake. A restore changes its copy.</summary>
    public async Task<DatabaseCopy> CopyBeforeAsync(string mistake)
    {
        var copy = await postgres.CreateAsync(live.Database);
        await PreferPublicAsync(copy);
        await QueryAsync(mistake);
        return new DatabaseCopy(postgres.Node, copy, postgres.Programs, TimeSpan.FromMinutes(2));
    }

    /// <summary>Whether it succeeds or not, no superuser may run a function of the owner.</summary>
    public async Task<(string Name, long Rows)> RestoreAsync(DatabaseCopy copy, string table, string? newName = null)
    {
        Warnings.Clear();
        var target = RecoveryTarget.To(DateTimeOffset.UtcNow, exclusive: false);
        var request = new TableRequest(table, newName, new DrillRequest { Target = target });
        var production = TableCatalog.Of(postgres.Node, live, default);
        try
        {
            if (request.IsRenamed)
            {
                await RestoreTable.CheckTodayAsync(production, request, this);
            }

            var load = await TableLoad.FindAsync(copy, production, request, default);
            var (name, _, rows) = await load.RunAsync(postgres.Node, live, null, this, default);
            return (name, rows);
        }
        finally
        {
            Assert.Equal(_traces, await postgres.CountInLogAsync(Trace));
        }
    }

    public Task<DrException> RefusalAsync(DatabaseCopy copy, string table) =>
        Assert.ThrowsAsync<DrException>(() => RestoreAsync(copy, table));

    public void Report(OperationMessage value) => Warnings.Add(value.Text);

    private Task<string> PreferPublicAsync(PostgresSettings server) =>
        QueryAsync($"ALTER DATABASE {server.Database} SET search_path = public, pg_catalog");
}
