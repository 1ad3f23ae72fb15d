namespace ZabbixDR.Lab.Tests;

/// <summary>Subqueries for rows that the versions of Zabbix store differently.</summary>
internal static class ZabbixRows
{
    /// <summary>The deleted items that the housekeeper has a task for.</summary>
    public const string ItemTasks =
        """
        (SELECT coalesce(task->>'objectid', task->>'value')::bigint AS itemid
        FROM housekeeper, to_jsonb(housekeeper) task WHERE task->>'field' = 'itemid' OR task->>'object' = '0') tasks
        """;

    public static string SettingsTable => ZabbixReleases.NewSchema < 7040000 ? "config" : "settings";

    /// <summary>The value of a global setting.</summary>
    public static string Setting(string name) => SettingsTable == "config"
        ? $"(SELECT {name} FROM config)"
        : $"(SELECT CASE type WHEN 1 THEN value_str ELSE value_int::text END FROM settings WHERE name = '{name}')";
}
