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
}
