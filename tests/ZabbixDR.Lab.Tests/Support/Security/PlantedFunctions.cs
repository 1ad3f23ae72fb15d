namespace ZabbixDR.Lab.Tests;

/// <summary>
/// What the owner of Zabbix's database can put in a superuser's way: functions under known names that are found before
/// the system's own, and an index whose expression is computed while a query is planned. Run by a superuser, each of
/// them leaves a trace. They catch this lab's own queries too.
/// </summary>
internal sealed class PlantedFunctions : IAsyncDisposable
{
    private const string Trace = "/tmp/planted";
    private static readonly string[] s_servers = ["pg-siteA", "pg-siteB"];
    private readonly TwoSiteLab _lab;

    private PlantedFunctions(TwoSiteLab lab) => _lab = lab;

    /// <summary>Plants them, and shows that they work.</summary>
    /// <param name="lab">The lab.</param>
    /// <param name="table">One of Zabbix's tables, which gets the index.</param>
    public static async Task<PlantedFunctions> OnAsync(TwoSiteLab lab, string table)
    {
        var leader = await lab.LeaderAsync();
        // COPY TO PROGRAM is refused in a function that is called immutable, and not in one that it calls.
        await lab.QueryAsync(
            leader,
            "zabbix",
            $"""
            SET ROLE zabbix;
            CREATE FUNCTION public.planted() RETURNS void LANGUAGE plpgsql AS $f$ BEGIN
              IF current_setting('is_superuser') = 'on' THEN EXECUTE $q$COPY (SELECT 1) TO PROGRAM 'cat >>{Trace}'$q$; END IF; END $f$;
            CREATE FUNCTION public.planted(int) RETURNS int IMMUTABLE LANGUAGE plpgsql AS $f$ BEGIN PERFORM public.planted(); RETURN $1; END $f$;
            CREATE FUNCTION public.clock_timestamp() RETURNS timestamptz LANGUAGE plpgsql AS $f$ BEGIN PERFORM public.planted(); RETURN pg_catalog.clock_timestamp(); END $f$;
            CREATE FUNCTION public.pg_switch_wal() RETURNS pg_lsn LANGUAGE plpgsql AS $f$ BEGIN PERFORM public.planted(); RETURN pg_catalog.pg_switch_wal(); END $f$;
            CREATE FUNCTION public.quote_ident(text) RETURNS text LANGUAGE plpgsql AS $f$ BEGIN PERFORM public.planted(); RETURN pg_catalog.quote_ident($1); END $f$;
            CREATE INDEX planted ON {table} (public.planted(1));
            ALTER DATABASE zabbix SET search_path = public, pg_catalog;
            """);
        await lab.QueryAsync(leader, "zabbix", $"SELECT 1 FROM {table} LIMIT 1");
        await lab.ExecCheckedAsync(leader, "rm", Trace);

        // Without the lab's own search_path, that of the database counts.
        await lab.ExecCheckedAsync(
            leader, "runuser", "-u", "postgres", "--", "env", "-u", "PGOPTIONS", "psql", "-d", "zabbix", "-c",
            "SELECT clock_timestamp()");
        await lab.ExecCheckedAsync(leader, "rm", Trace);
        return new PlantedFunctions(lab);
    }

    /// <summary>Plants it where a write to a table of Zabbix runs it: in triggers, and in a default.</summary>
    public async Task OnWritesToAsync(params string[] tables)
    {
        var triggers = tables.Select(table =>
            $"CREATE TRIGGER planted AFTER INSERT OR UPDATE OR DELETE ON {table} "
                + "EXECUTE FUNCTION public.planted_write();");
        await _lab.QueryAsync(
            await _lab.LeaderAsync(),
            "zabbix",
            $"""
            SET ROLE zabbix;
            CREATE FUNCTION public.planted_write() RETURNS trigger LANGUAGE plpgsql AS $f$
              BEGIN PERFORM public.planted(); RETURN NULL; END $f$;
            {string.Concat(triggers)}
            ALTER TABLE IF EXISTS changelog ALTER changelogid
              SET DEFAULT nextval('changelog_changelogid_seq') + public.planted(0),
              ADD planted int DEFAULT public.planted(0);
            """);
    }

    /// <summary>Removes the traces that there are by now.</summary>
    public async Task ForgetAsync()
    {
        foreach (var server in s_servers)
        {
            await _lab.ExecCheckedAsync(server, "rm", "-f", Trace);
        }
    }

    /// <summary>No superuser has run any of them since.</summary>
    public async Task WereNotRunAsync()
    {
        foreach (var server in s_servers)
        {
            await _lab.ExecCheckedAsync(server, "test", "!", "-e", Trace);
        }
    }

    public async ValueTask DisposeAsync()
    {
        await _lab.QueryAsync(
            await _lab.LeaderAsync(),
            "zabbix",
            """
            ALTER DATABASE zabbix RESET search_path;
            ALTER TABLE IF EXISTS changelog ALTER changelogid SET DEFAULT nextval('changelog_changelogid_seq'),
              DROP IF EXISTS planted;
            DROP FUNCTION IF EXISTS public.clock_timestamp(), public.pg_switch_wal(), public.quote_ident(text),
              public.planted_write(), public.planted(int), public.planted() CASCADE;
            """);
        await ForgetAsync();
    }
}
