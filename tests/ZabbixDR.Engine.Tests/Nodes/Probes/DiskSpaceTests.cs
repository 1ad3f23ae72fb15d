using ZabbixDR.Engine.Nodes.Probes;

namespace ZabbixDR.Engine.Tests.Nodes.Probes;

public sealed class DiskSpaceTests
{
    // df -B1 --output=size,avail,itotal,iavail,target
    [Theory]
    [InlineData(" 104857600  52428800 1000  10 /mnt/back up", "/mnt/back up", 50, 1)]
    [InlineData("104857600 0 0 0 /data", "/data", 0, null)]
    [InlineData("- - - - /mnt/backup", "/mnt/backup", null, null)]
    public void Bytes_and_inodes_are_read_or_unknown(string line, string mountPoint, int? bytes, int? inodes)
    {
        var disk = DiskSpace.Parse("/path", line);

        Assert.Equal((mountPoint, bytes, inodes), (disk.MountPoint, disk.FreePercent, disk.FreeInodePercent));
    }

    [Theory]
    [InlineData("/etc", "/", true)]
    [InlineData("/mnt/back up/pgbackrest", "/mnt/back up", true)]
    [InlineData("/mnt/back upper", "/mnt/back up", false)]
    public void A_path_lies_below_a_mount_point_by_whole_names(string path, string mountPoint, bool isOn) =>
        Assert.Equal(isOn, DiskSpace.IsOn(path, mountPoint));
}
