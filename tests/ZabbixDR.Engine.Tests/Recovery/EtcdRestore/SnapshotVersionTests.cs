using ZabbixDR.Engine.Recovery.EtcdRestore;

namespace ZabbixDR.Engine.Tests.Recovery.EtcdRestore;

public sealed class SnapshotVersionTests
{
    [Theory]
    [InlineData("3.7.0", "3.6.14", "SnapshotOfNewerEtcd")]
    [InlineData("3.6.0", "3.6.14", null)]
    [InlineData("3.5.0", "3.7.1", null)]
    [InlineData("3.6.0", "3.5.16", null)]
    [InlineData(null, "3.6.14", null)]
    public void A_snapshot_is_refused_if_etcd_would_not_start_on_it(string? taken, string installed, string? error)
    {
        var snapshot = new EtcdSnapshotCheck
        {
            Path = "/snapshot.db",
            Status = EtcdSnapshotStatus.Valid,
            Size = 1,
            Elapsed = default,
            ClusterVersion = taken,
        };

        var refusal = Record.Exception(() => SnapshotFit.RequireReadable(snapshot, "etcd-1", installed));

        Assert.Equal(error, refusal is null ? null : Assert.IsType<DrException>(refusal).Id);
    }
}
