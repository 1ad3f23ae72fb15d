using ZabbixDR.Engine.Nodes.Units;

namespace ZabbixDR.Engine.Recovery.Copy.Drill;

/// <summary>The part of a drill's script that defines start_zabbix.</summary>
internal static class ZabbixStart
{
    private static readonly string s_functions =
        $"{NodeScript.Read("isolate-zabbix.sh")}\n{NodeScript.Read("start-zabbix.sh")}\n";

    // One stray DBHost or Include would upgrade production, so nothing else is taken from its configuration.
    private static readonly string[] s_taken = [.. ZabbixTrial.Caches, "DBSchema", "AllowUnsupportedDBVersions"];

    /// <summary>The functions, and the variables that start-zabbix.sh describes.</summary>
    public static string Script(ZabbixTrial trial, CopyUnit unit, StandaloneServer server)
    {
        var (production, postgres, psql) = (trial.Production, trial.Postgres, new Psql(server.Reached));
        string[] settings =
        [
            "DBHost=/drill", $"DBPort={postgres.Port}", $"DBName={postgres.Database}", "LogType=console",
            "PidFile=/tmp/pid", "SocketDir=/tmp", "HousekeepingFrequency=0", "ExternalScripts=/tmp/none",
            "AlertScriptsPath=/tmp/none",
            .. s_taken.Where(name => production?[name] is not null).Select(name => $"{name}={production![name]}"),
        ];
        var schema = production?["DBSchema"];
        return s_functions + ShellQuoting.Variables(
            ("zabbix_unit", new UnitName(unit.Id, "zabbix").Service),
            ("drill_unit", unit.Name.Service),
            ("program", trial.Program),
            ("memory", $"{trial.Memory}"),
            ("settings", string.Join('\n', settings)),
            ("host_sockets", postgres.SocketDirectory),
            ("socket", $"{server.Folder}/.s.PGSQL.{postgres.Port}"),
            ("superuser_psql", $"{psql}"),
            ("query_psql", ShellQuoting.Quote(psql.ByHandForRows)),
            ("role", production is { UsesVault: false } ? production.DatabaseUser : ""),
            ("set_search_path", schema is null ? "" : $"SET search_path = {SqlText.Identifier(schema)};"),
            ("silence_sql", EmbeddedText.ReadAsLine("silence-zabbix.sql")));
    }
}
