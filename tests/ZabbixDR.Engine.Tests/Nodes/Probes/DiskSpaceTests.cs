using ZabbixDR.Engine.Nodes;
using ZabbixDR.Engine.Nodes.Files;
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

    [Fact]
    public async Task Each_path_gets_its_own_file_system_even_if_it_does_not_exist()
    {
        string[] paths = ["/proc/self", "/no such/folder", "/proc/no such/folder", "/", "/proc"];

        var disks = await DiskSpace.ReadAsync(LocalNode.Here(), paths, default);

        Assert.Equal(["/proc", "/", "/proc", "/", "/proc"], disks.Select(disk => disk.MountPoint));
        Assert.All(disks, disk => Assert.NotNull(disk.Size));
    }

    // df ends with 1 on a stale mount. On one that hangs, it is killed.
    [Theory]
    [InlineData(1)]
    [InlineData(137)]
    public async Task A_mount_that_cannot_be_measured_has_no_figures_and_hides_no_other(int status)
    {
        var folder = Directory.CreateTempSubdirectory("zabbixdr-df-");
        var df = Path.Combine(folder.FullName, "df");
        await File.WriteAllTextAsync(df, $"case $* in */proc*) exit {status} ;; esac; exec /bin/df \"$@\"");
        File.SetUnixFileMode(df, UnixFileMode.UserRead | UnixFileMode.UserExecute);
        string[] paths = ["/proc/no such folder", "/"];
        var command = new ObservingCommand(
            "env", [$"PATH={folder}:/usr/bin:/bin", "sh", "-c", NodeScript.Read("disk-space.sh"), "sh", .. paths]);

        var printed = await LocalNode.Here().RunAsync(command, default);
        folder.Delete(recursive: true);

        Assert.Equal(
            [("/proc", false), ("/", true)],
            paths.Zip(printed.Lines, DiskSpace.Parse).Select(disk => (disk.MountPoint, disk.Size > 0)));
    }

    [Theory]
    [InlineData("/etc", "/", true)]
    [InlineData("/mnt/back up/pgbackrest", "/mnt/back up", true)]
    [InlineData("/mnt/back upper", "/mnt/back up", false)]
    public void A_path_lies_below_a_mount_point_by_whole_names(string path, string mountPoint, bool isOn) =>
        Assert.Equal(isOn, DiskSpace.IsOn(path, mountPoint));
}
