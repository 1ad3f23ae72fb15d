namespace ZabbixDR.Engine.Postgres;

/// <summary>
/// The role that read-only users have in PostgreSQL. It may read the server's state, and of Zabbix's tables only the HA
/// nodes, the version, the failover delay and the last contact of the proxies.
/// </summary>
internal static class MonitorRole
{
    /// <summary>The SQL that creates the role, for psql. It can be run again.</summary>
    /// <param name="role">The role. Peer authentication needs an operating-system user of the same name.</param>
    /// <param name="database">Zabbix's database.</param>
    public static string Sql(string role, string database)
    {
        return $"""
            -- pg_hba.conf must let it in by peer authentication, above any line that asks for a password:
            -- local all {role} peer
            DO $$ BEGIN CREATE ROLE "{role}" LOGIN; EXCEPTION WHEN duplicate_object THEN NULL; END $$;
            ALTER ROLE "{role}" CONNECTION LIMIT 10; -- so that Zabbix always has one left
            GRANT pg_monitor TO "{role}";
            \connect {SqlText.Identifier(database)}
            -- Of Zabbix's settings one alone: the session key is among the others. Since Zabbix 7.4 they are rows of
            -- one table, and none is given. Before 7.0, the proxies are in the table of all hosts, and none is given.
            SET search_path = pg_catalog;
            SELECT format('GRANT USAGE ON SCHEMA %s TO "{role}"', relnamespace::regnamespace),
                format('GRANT SELECT %s ON %s TO "{role}"', columns, oid::regclass)
            FROM pg_class JOIN (VALUES
                ('ha_node', ''), ('dbversion', ''), ('config', '(ha_failover_delay)'),
                ('proxy', '(proxyid, name, operating_mode)'), ('proxy_rtdata', '')
            ) granted (name, columns) ON relname = name AND relkind = 'r'
            WHERE relnamespace IN (SELECT relnamespace FROM pg_class WHERE relname = 'ha_node' AND relpersistence = 'p')
            \gexec

            """;
    }
}
