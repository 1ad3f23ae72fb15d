namespace ZabbixDR.Engine.Runs;

/// <summary>A step that starts an etcd member with another list of members than it had.</summary>
internal interface IChangesEtcdMembers
{
    /// <summary>Whether the member drops all others, which keep their data and do not learn of it.</summary>
    bool DropsOthers() => false;
}
