using ZabbixDR.Engine.Etcd.Config;
using ZabbixDR.Engine.Runs.Journals;

namespace ZabbixDR.Engine.Recovery.Steps.Etcd;

/// <summary>
/// An etcd member that gets new data, and the paths that the run uses there. All are in the data directory.
/// </summary>
/// <param name="Node">The member's node.</param>
/// <param name="Unit">etcd's unit.</param>
/// <param name="Config">How etcd is started.</param>
/// <param name="Tool">The restore tool: etcdutl, or etcdctl if that is not installed.</param>
internal sealed record MemberToRestore(INode Node, string Unit, EtcdMemberConfig Config, string Tool, string Run)
{
    public string ToolVersion { get; init; } = "";

    /// <summary>Whether the tool can raise the revision above all that the old cluster has used.</summary>
    public bool CanBump { get; init; }

    /// <summary>The copy of the snapshot.</summary>
    public string CopyPath => $"{Config.DataDirectory}/zabbixdr-{Run}.db";

    /// <summary>The restored data, until it is put in place.</summary>
    public string NewPath => $"{Config.DataDirectory}/zabbixdr-{Run}";

    /// <summary>The old data, after the swap.</summary>
    public string AsidePath => $"{Config.DataDirectory}/member.before-{Run}";

    /// <summary>The file that says that the new data is in place.</summary>
    public string SwapMark => $"{RunJournals.NodeFolder}/{Run}.swapped";
}
