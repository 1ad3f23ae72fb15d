using ZabbixDR.Engine.Runs.Plans;

namespace ZabbixDR.Engine.Recovery.ZabbixUndo;

/// <summary>Says how long an undo locks Zabbix's configuration, if that is long enough to notice.</summary>
internal static class UndoDowntime
{
    // As on the large lab, with two cores.
    private const int ObjectsPerSecond = 1_000;

    /// <param name="objects">The number of entries that the undone transactions have in the audit log.</param>
    public static string Of(int objects) => objects / ObjectsPerSecond is >= 2 and var seconds
        ? $"Zabbix keeps running, but its writes to the configuration wait for about {seconds} s"
        : PlanOutline.NoDowntime;
}
