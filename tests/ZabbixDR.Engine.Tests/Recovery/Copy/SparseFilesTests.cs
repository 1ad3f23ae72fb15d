using ZabbixDR.Engine.Nodes;
using ZabbixDR.Engine.Nodes.Files;
using ZabbixDR.Engine.Recovery.Copy;
using ZabbixDR.Engine.Tests.Nodes;

namespace ZabbixDR.Engine.Tests.Recovery.Copy;

/// <summary>What temporary-copy.sh leaves for the restore in place of the files that it does without.</summary>
public sealed class SparseFilesTests : IDisposable
{
    private readonly StandInPrograms _programs = new();

    public void Dispose() => _programs.Dispose();

    [ProgramFact("perl", "perl-base")]
    public void One_Perl_gives_each_file_the_size_and_the_time_of_the_manifest() => RequireFilesWith("perl");

    [ProgramFact("python3", "python3")]
    public void Without_Perl_one_Python_does_that() => RequireFilesWith("python3");

    private void RequireFilesWith(string interpreter)
    {
        var leftOut = new LeftOutFiles(
        [
            new("", "data/base/5/16400", 65536, 1799000000),
            new("", "data/base/5/16400.1", 1 << 30, 1799000001),
            new("", "tablespaces/zähler/PG_17_202406281/5/16500", 81920, 1799000002),
        ]);
        File.WriteAllText(InFolder("left-out"), leftOut.Lines);
        File.WriteAllText(InFolder("temporary-server.sh"), "");
        _programs.Add("date", "");
        _programs.Add("mkdir", "exec /bin/mkdir \"$@\"");
        var path = ShellQuoting.Variables(("PATH", Environment.GetEnvironmentVariable("PATH")!));
        _programs.Add(interpreter, $"{path}echo called; exec {interpreter} \"$@\"");

        var (code, output, error) = _programs.Run(
        [
            "env", $"PATH={_programs.Folder}", "LC_ALL=C", "/bin/sh", "-c", NodeScript.Read("temporary-copy.sh"), "sh",
            _programs.Folder, "bin", "exit", "serve", "psql",
        ]);

        Assert.Equal((0, "@begin restore \ncalled\n", ""), (code, output, error));
        Assert.True(File.Exists(InFolder("data/PG_VERSION")));
        Assert.All(leftOut.Files, file =>
        {
            var made = new FileInfo(InFolder(file.Path));
            var time = new DateTimeOffset(made.LastWriteTimeUtc).ToUnixTimeSeconds();
            Assert.Equal((file.Size, file.Time), (made.Length, time));
            Assert.StartsWith("ZabbixDR has left", File.ReadLines(made.FullName).First(), StringComparison.Ordinal);
        });
    }

    private string InFolder(string name) => Path.Combine(_programs.Folder, name);
}
