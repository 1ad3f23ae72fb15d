using ZabbixDR.Lab;

namespace ZabbixDR.Benchmarks;

/// <summary>Site B loses its power. It has the primary, the active Zabbix server and etcd's majority.</summary>
internal sealed class QuorumLost(TwoSiteLab lab) : Disaster(lab)
{
    public override string Name => "failover without quorum";

    public override string Command => "Invoke-DrFailover -To A -Fenced B";

    public override string Section => "site-B-lost";

    public override string EndsBefore => "Start its etcd hosts one at a time";

    public override bool StopsWrites => true;

    public override async Task CauseAsync(OperatorShell shell)
    {
        (await shell.TypeAsync("Invoke-DrSwitchback B")).OrThrow();
        await Lab.WaitHealthyAsync();
        await Lab.KillAsync("B");

        // An operator needs longer to notice than the members need to miss their leader.
        await Task.Delay(TimeSpan.FromSeconds(30));
    }
}
