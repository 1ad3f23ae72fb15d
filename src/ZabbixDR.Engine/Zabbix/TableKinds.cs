namespace ZabbixDR.Engine.Zabbix;

/// <summary>
/// What Zabbix 6.0 to 8.0 does with its tables, which the catalog cannot tell. Each name is without its schema.
/// describe-schema.sql has the columns, and what the catalog does tell.
/// </summary>
internal static partial class TableKinds
{
    /// <summary>The housekeeper's tasks: the objects whose values and events it will delete.</summary>
    public const string Tasks = "housekeeper";

    // The prefix also covers partitions and parts, such as problem_tag. But service_problem_tag is configuration.
    // restore-rights.sql and restore-caches.sql calculate the sets and caches anew. The server assigns a proxy of a
    // group, and a problem to a service.
    private const string Unsearched =
        "^(history|trends|auditlog|events?|problem|alerts|acknowledges|ids|changelog|housekeeper|sessions|task"
        + "|escalations|trigger_queue|ha_node|globalvars|cep_window|dpop_jti_cache|hgset|host_hgset|ugset|user_ugset"
        + "|permission|host_proxy|(host|item)_template_cache)(_|$)|^service_problem$";

    // What the server has noted for an object. It comes back with the object, and is removed with it.
    private const string Recorded = "_rt(data|name)$|^(dservices|lld_macro_export)$";

    // What the server updates while it stores values, evaluates triggers and polls.
    private const string Busy = "^(triggers|interface|host_inventory)$|_rtdata$";

    /// <summary>The tables that nearly each restore reads or writes. Only its copy tells the others.</summary>
    public static IReadOnlyList<string> Usual { get; } =
    [
        "hosts", "hosts_groups", "hosts_templates", "hstgrp", "group_prototype", "interface", "items", "triggers",
        "trigger_rtdata", "functions", "item_preproc", "graphs", "graphs_items", "httptest", "problem", "changelog",
        Tasks, "ids", "actions", "dbversion", "item_discovery", "host_discovery",
    ];

    /// <summary>The lines of a script that set psql's variables unsearched, recorded, busy and usual.</summary>
    public static string SetVariables { get; } =
        $"SELECT '{Unsearched}' AS unsearched, '{Recorded}' AS recorded, '{Busy}' AS busy, "
        + $"'{{{string.Join(',', Usual)}}}' AS usual \\gset\n";

    /// <summary>A condition on pg_class for the tables whose rows are restored.</summary>
    public static string Searched(ZabbixSchema schema) =>
        $"relnamespace = {schema.Oid} AND relname !~ '{Unsearched}' AND NOT EXISTS ("
        + "SELECT FROM pg_inherits JOIN pg_class parent ON parent.oid IN (inhparent, pg_partition_root(inhparent)) "
        + $"WHERE inhrelid = pg_class.oid AND parent.relname ~ '{Unsearched}' OFFSET 0)";

    /// <summary>Whether it is never restored: values, events, logs, logins, queues, and what is calculated.</summary>
    public static bool IsUnsearched(string table) => UnsearchedName().IsMatch(table);

    /// <summary>Whether it has what users set up, and not only what Zabbix notes by itself.</summary>
    public static bool IsConfiguration(string table) => !IsUnsearched(table) && !Expires(table)
        && !NotedName().IsMatch(table);

    /// <summary>Whether Zabbix updates its rows by itself. describe-schema.sql has the columns.</summary>
    public static bool HasState(string table) => table is "triggers" or "hosts" or "interface" or "users" or "token"
        or "services" or "report" or "drules" or "httptest" or "config" or "settings" or "host_inventory"
        or "media_type_oauth";

    /// <summary>Whether it has history or trends.</summary>
    public static bool HasValues(string table) => table is "history" or "history_uint" or "history_str"
        or "history_text" or "history_log" or "history_bin" or "history_json" or "trends" or "trends_uint";

    /// <summary>Whether the server removes any number of its rows at once, when it has done them.</summary>
    public static bool IsQueue(string table) => table is Tasks or "changelog" or "task" or "trigger_queue";

    /// <summary>Whether Zabbix fills and empties it by itself, so that fewer rows are no loss.</summary>
    public static bool IsTransient(string table) => IsQueue(table) || IsOfTask(table)
        || table is "escalations" or "sessions" or "problem" or "problem_tag" or "event_suppress" or "service_problem"
            or "host_proxy" or "cep_window" or "cep_window_event" or "dpop_jti_cache";

    /// <summary>Whether Zabbix deletes its rows by itself, sooner or later. Values are not counted.</summary>
    public static bool Expires(string table) => IsTransient(table) || IsRenewedByDiscovery(table)
        || table is "events" or "auditlog" or "service_alarms" or "autoreg_host" or "proxy_dhistory"
            or "hgset" or "hgset_group" or "ugset" or "ugset_group" or "permission" or "profiles" or "dhosts"
            or "dservices";

    /// <summary>Whether low-level discovery replaces its rows though nobody has changed anything.</summary>
    public static bool IsRenewedByDiscovery(string table) => table is "item_template_cache" or "lld_macro_export";

    /// <summary>Whether its rows go with those of a table that expires.</summary>
    public static bool IsDependent(string table) => IsOfTask(table)
        || table is "alerts" or "acknowledges" or "event_recovery" or "event_symptom" or "event_tag" or "problem_tag";

    private static bool IsOfTask(string table) => table.StartsWith("task_", StringComparison.Ordinal);

    [GeneratedRegex(Recorded + "|_discovery$")]
    private static partial Regex NotedName();

    [GeneratedRegex(Unsearched)]
    private static partial Regex UnsearchedName();
}
