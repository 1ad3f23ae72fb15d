using ZabbixDR.Engine.Runs.Plans;

namespace ZabbixDR.Engine.Recovery.ZabbixUndo;

/// <summary>How long an undo, or its preview, locks Zabbix's configuration.</summary>
/// <param name="Objects">The number of objects that the undone transactions have changed.</param>
internal sealed record UndoDowntime(long Objects)
{
    // As on the large lab, with two cores.
    private const int ObjectsPerSecond = 1_000;

    public bool IsNoticeable => Seconds >= 2;

    public string Text => IsNoticeable
        ? $"Zabbix keeps running, but its writes to the configuration wait for about {Seconds} s"
        : PlanOutline.NoDowntime;

    private long Seconds => Objects / ObjectsPerSecond;
}
