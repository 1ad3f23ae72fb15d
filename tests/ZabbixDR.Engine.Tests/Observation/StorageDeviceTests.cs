using ZabbixDR.Engine.Nodes.Files;
using ZabbixDR.Engine.Observation.Storage;

namespace ZabbixDR.Engine.Tests.Observation;

public sealed class StorageDeviceTests
{
    [Fact]
    public void Links_are_followed_and_a_missing_path_belongs_to_the_mount_above_it()
    {
        using var programs = new StandInPrograms();
        var (folder, link) = (programs.Folder, Path.Combine(programs.Folder, "a link"));
        File.CreateSymbolicLink(link, "/proc");

        var (code, output, _) = programs.Run(
            ["sh", "-c", NodeScript.Read("storage-devices.sh"), "sh", folder, $"{folder}/not/there", link]);

        var devices = output.TrimEnd().Split('\n').Select(StorageDevice.Parse).ToList();
        Assert.Equal((0, 3), (code, devices.Count));
        Assert.Equal(devices[0].Parts, devices[1].Parts);
        Assert.Equal("proc", devices[2].Type);
        Assert.Empty(devices[0].Parts.Intersect(devices[2].Parts));
    }

    // The files have the layout of the kernel's sysfs and mountinfo, for devices that a test cannot create.
    [Theory]
    [InlineData("/partition", true)]
    [InlineData("/volume", true)]
    [InlineData("/image", true)]
    [InlineData("/subvolume", true)]
    [InlineData("/second", false)]
    [InlineData("/share", false)]
    public void Partitions_volumes_and_images_are_traced_to_their_disk(string path, bool isShared)
    {
        using var programs = new StandInPrograms();
        var root = programs.Folder;
        File.WriteAllText($"{root}/mountinfo", """
            20 1 8:1 / / rw shared:1 - ext4 /dev/sda1 rw
            21 20 8:2 / /partition rw - xfs /dev/sda2 rw
            22 20 253:0 / /volume rw shared:2 master:1 - ext4 /dev/mapper/vg-backup rw
            23 20 7:0 / /image rw - ext4 /dev/loop0 rw
            24 20 0:40 /backup /subvolume rw - btrfs /dev/sda3 rw
            25 20 8:17 / /second rw - ext4 /dev/sdb1 rw
            26 20 0:50 / /share rw - autofs systemd-1 rw
            27 26 0:51 / /share rw - nfs4 filer:/backup rw

            """);
        var (code, output, error) = programs.Run(["sh", "-ec", """
            cd "$1"; mkdir -p dev/block class/block dm-0/slaves loop0/loop
            for part in sda/sda1 sda/sda2 sda/sda3 sdb/sdb1; do mkdir -p $part; touch $part/partition; done
            ln -s ../../sda/sda1 dev/block/8:1; ln -s ../../sda/sda2 dev/block/8:2; ln -s ../../sdb/sdb1 dev/block/8:17
            ln -s ../../dm-0 dev/block/253:0; ln -s ../../sda/sda2 dm-0/slaves/; ln -s ../../sda/sda3 class/block/
            ln -s ../../loop0 dev/block/7:0; echo /backup.img >loop0/loop/backing_file
            sh -c "$2" sh /data "$3/pgbackrest"
            """, "sh", root, Script(root), path]);

        var devices = output.TrimEnd().Split('\n').Select(StorageDevice.Parse).ToList();
        Assert.Equal((0, ""), (code, error));
        Assert.Equal(isShared, devices[0].Parts.Intersect(devices[1].Parts).Any());
        Assert.Equal(path == "/share" ? "filer" : null, devices[1].FileServer);
    }

    private static string Script(string root) => NodeScript.Read("storage-devices.sh")
        .Replace("/sys/", $"{root}/", StringComparison.Ordinal)
        .Replace("/proc/self/", $"{root}/", StringComparison.Ordinal);
}
