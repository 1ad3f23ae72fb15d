using ZabbixDR.Engine.Files;

namespace ZabbixDR.Engine.Tests.Files;

public sealed class StateFilesTests : IDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("zabbixdr-state-");

    public void Dispose() => _folder.Delete(recursive: true);

    [Fact]
    public void A_file_is_held_only_while_its_holder_lives()
    {
        var files = new StateFiles(Path.Combine(_folder.FullName, "runs"), ".jsonl");
        File.WriteAllText(Path.Combine(_folder.CreateSubdirectory("runs-held").FullName, "killed"), "");

        using (files.Hold("run"))
        {
            Assert.Equal((true, false, false), (files.IsHeld("run"), files.IsHeld("killed"), files.IsHeld("other")));
        }

        Assert.False(files.IsHeld("run"));
    }
}
