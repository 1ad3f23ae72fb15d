using ZabbixDR.Engine.Nodes.Probes;

namespace ZabbixDR.Engine.Tests.Nodes.Probes;

public sealed class NodeRoomTests
{
    // In the format of /proc/PID/mountinfo (proc(5)).
    private static readonly string[] s_table =
    [
        "21 1 98:0 / / rw,relatime shared:1 - ext4 /dev/root rw",
        @"44 21 0:33 / /mnt/back\040up rw,noatime shared:40 - nfs4 10.77.9.2:/backup rw,vers=4.2,hard",
        "45 21 98:16 / /var/lib/pgsql/16/data rw,relatime shared:41 - xfs /dev/ubdb rw",
    ];

    [Theory]
    [InlineData("/etc", "/")]
    [InlineData("/mnt/back up/pgbackrest", "/mnt/back up")]
    [InlineData("/mnt/back upper", "/")]
    [InlineData("/var/lib/pgsql/16/data", "/var/lib/pgsql/16/data")]
    public void A_path_lies_on_the_nearest_mount_point_above_it(string path, string mountPoint) =>
        Assert.Equal(mountPoint, NodeRoom.MountPointOf(path, s_table));
}
