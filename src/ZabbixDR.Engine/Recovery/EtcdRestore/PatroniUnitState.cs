using ZabbixDR.Engine.Runs.Blocks;
using ZabbixDR.Engine.Runs.Waits;

namespace ZabbixDR.Engine.Recovery.EtcdRestore;

/// <summary>A Patroni's unit, as a restore of etcd has left it.</summary>
internal sealed record PatroniUnitState(PatroniUnit Unit, UnitReport Report, bool IsFenced)
{
    public static async Task<PatroniUnitState> ReadAsync(PatroniUnit patroni, CancellationToken cancellation)
    {
        var report = await UnitReport.ReadAsync(patroni.Node, patroni.Unit, cancellation).ConfigureAwait(false);
        var fence = await ServiceBlock.LookAsync(patroni.Node, patroni.Unit, cancellation).ConfigureAwait(false);
        return new PatroniUnitState(patroni, report, fence.IsThere);
    }
}
