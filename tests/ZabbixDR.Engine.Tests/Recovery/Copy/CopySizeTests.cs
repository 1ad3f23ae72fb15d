using ZabbixDR.Engine.Recovery.Copy;
using ZabbixDR.Engine.Recovery.Targets;
using ZabbixDR.Engine.Tests.Recovery.Targets;

namespace ZabbixDR.Engine.Tests.Recovery.Copy;

public sealed class CopySizeTests
{
    [Theory]
    [InlineData(4 << 20, ArchivedCluster.Size)]
    [InlineData(1000, 32000)]
    public async Task The_disk_space_includes_the_WAL_up_to_the_target_and_its_padding_once(long archived, long counted)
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

        var sizes = Array.ConvertAll(stops, stop => CopySize.Of(1000, windows, path, stop));

        Assert.Equal([3 * counted, 5 * counted, 9 * counted], sizes.Select(size => size.Wal));
        Assert.Equal(1100 + (3 * counted) + (5 * ArchivedCluster.Size) + (64 << 20), sizes[0].Needed);
    }
}
