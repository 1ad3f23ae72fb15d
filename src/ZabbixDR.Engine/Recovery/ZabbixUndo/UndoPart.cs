using ZabbixDR.Engine.Recovery.Copy;
using ZabbixDR.Engine.Recovery.Targets;
using ZabbixDR.Engine.Recovery.ZabbixUndo.Change;
using ZabbixDR.Engine.Recovery.ZabbixUndo.Values;

namespace ZabbixDR.Engine.Recovery.ZabbixUndo;

/// <summary>A transaction of Zabbix to undo: all of it, or only some of its hosts.</summary>
internal interface IMistake
{
    uint Xid { get; }

    /// <summary>Whether it is a deletion that the Zabbix server has made by itself.</summary>
    bool IsOfDiscovery { get; }
}

/// <summary>One transaction of an undo, with the way to its commit, and with what was done for it so far.</summary>
internal sealed class UndoPart(IMistake mistake, RecoveryPath path)
{
    public IMistake Mistake => mistake;

    public RecoveryPath Path => path;

    public bool HasConfiguration { get; init; } = true;

    /// <summary>The values to compare with production, if they are known without its configuration.</summary>
    /// <remarks>
    /// A file without a name may have been a table of the configuration. If items have come back, their values count.
    /// </remarks>
    public ValueSelection? Values
    {
        get => field is { IsOfUnnamedFiles: true } && Result.Items.Count > 0 ? null : field;
        init;
    }

    /// <summary>Whether it only deleted values, and no user has asked Zabbix for that.</summary>
    public bool IsOfHousekeeper =>
        !HasConfiguration && mistake is ZabbixChange { Entries: [], Cleared: [], IsOfDiscovery: false };

    public UndoResult Result { get; set; } = new();

    /// <summary>The restore that it was first read from.</summary>
    public CopyPlan? Source { get; set; }

    public long ValuesFound { get; set; }

    public long ValuesAdded { get; set; }

    public CopyStop Stop(bool isBefore, params IReadOnlyList<string> scripts) =>
        new(path, RecoveryTarget.ToTransaction(mistake.Xid, exclusive: isBefore), scripts);
}
