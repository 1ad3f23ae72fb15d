using ZabbixDR.Engine.Recovery.Copy;
using ZabbixDR.Engine.Recovery.Targets;
using ZabbixDR.Engine.Tests.Recovery.Targets;

namespace ZabbixDR.Engine.Tests.Recovery.Copy;

public sealed class CopySizeTests
{
    [Theory]
    [InlineData(4 << 20, ArchivedCluster.Size)]
    [InlineData(1000, 32000)]
    public async Task The_disk_space_includes_the_WAL_up_to_the_target_but_not_its_padding(long archived, long counted)
    {
        var windows = await new ArchivedCluster { ArchivedSize = archived }
            .Write(1, 1, 0, 10).Set("full", 1, 2, 1).Leads(1, 11).ReadAsync();
        var path = new RecoveryPath(windows.Backups[0], 1, "", NeedsMoreWal: false);
        CopyStop[] stops =
        [
            new(path with { At = ArchivedCluster.Lsn(4, 0x1000) }, RecoveryTarget.ToTransaction(1003, exclusive: true)),
            new(path, RecoveryTarget.To(ArchivedCluster.At(4.5), exclusive: false)),
            new(path, RecoveryTarget.Latest),
        ];

        var wal = Array.ConvertAll(stops, stop => CopySize.WalOf(windows, path, stop));

        Assert.Equal([3 * counted, 5 * counted, 9 * counted], wal);
        Assert.Equal(1100 + (6 * counted) + (64 << 20), new CopySize(1000, wal[0]).Needed);
    }
}
