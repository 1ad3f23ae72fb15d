namespace ZabbixDR.Lab;

/// <summary>Creates Zabbix's role and database on the first server, from the SQL files of the package.</summary>
internal static class ZabbixDatabase
{
    private const string ZabbixSql = "/usr/share/zabbix-server-pgsql/";

    public static async Task LoadAsync(TwoSiteLab lab, LabSecrets secrets, CancellationToken cancellation)
    {
        var first = lab.Plan.FirstServer.Name;

        // pg_stat_statements would keep the statement, with the password, in a file that the tests search for secrets.
        await lab.QueryAsync(
            first,
            "postgres",
            "set pg_stat_statements.track_utility = off; "
                + $"create role zabbix login password '{secrets.Shared["zabbixPassword"]}'",
            cancellation);
        await lab.QueryAsync(first, "postgres", "create database zabbix owner zabbix", cancellation);
        var schema = lab.Plan.Generation.ZabbixSchema;
        await lab.QueryAsync(
            first, "zabbix", $"create schema if not exists {schema} authorization zabbix", cancellation);
        string[] load =
        [
            "runuser", "-u", "postgres", "--", "sh", "-c",
            $"zcat {ZabbixSql}schema.sql.gz {ZabbixSql}images.sql.gz {ZabbixSql}data.sql.gz | PGOPTIONS='-c "
                + $"role=zabbix -c search_path={schema} -c synchronous_commit=off' "
                + "psql -q -1 -v ON_ERROR_STOP=1 -d zabbix >/dev/null",
        ];
        await lab.ExecCheckedAsync(first, load, TimeSpan.FromMinutes(5), null, cancellation);

        // The shortest that Zabbix takes: a test of its failover should not wait for a minute.
        await lab.QueryAsync(first, "zabbix", SetFailoverDelay("10s"), cancellation);

        // From Zabbix 8.0 on, a new trapper item takes values only from the addresses in this macro.
        await lab.QueryAsync(
            first,
            "zabbix",
            "update globalmacro set value = value || ',10.0.0.0/8' where macro = '{$TRAPPER.ALLOWED_HOSTS}'",
            cancellation);
    }

    /// <summary>The setting is a column of table config, and a row of table settings since Zabbix 7.4.</summary>
    public static string SetFailoverDelay(string delay) =>
        $"""
        DO $$ BEGIN
            UPDATE settings SET value_str = '{delay}' WHERE name = 'ha_failover_delay';
        EXCEPTION WHEN undefined_table THEN
            UPDATE config SET ha_failover_delay = '{delay}';
        END $$
        """;
}
