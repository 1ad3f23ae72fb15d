using System.Diagnostics;
using ZabbixDR.Engine.Postgres;
using ZabbixDR.Engine.Tests.Recovery.Simulation;

namespace ZabbixDR.Engine.Tests.Postgres;

public sealed class NewTimelineTests : IDisposable
{
    private const int NotInArchive = 1;

    private static readonly StandaloneServer s_server = new("r", "/bin", "/data", null, SimulatedTopology.Of.Postgres!)
    {
        Options = ["-c", $"restore_command=exit {NotInArchive}"],
    };

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("zabbixdr-timeline-");

    public void Dispose() => _folder.Delete(recursive: true);

    // PostgreSQL reads the history of the recovery's own timeline and of its ancestors. Those must be the real files.
    [Theory]
    [InlineData("00000002.history", false)]
    [InlineData("00000003.history", true)]
    [InlineData("0000001A.history", true)]
    [InlineData("0000001B.history", false)]
    [InlineData("000000030000000000000001", false)]
    public async Task The_restore_command_answers_only_for_the_used_timelines_after_its_own(string file, bool exists)
    {
        var path = Path.Combine(_folder.FullName, "RECOVERYHISTORY");
        var command = s_server.Above(timeline: 2, used: 0x1A).Options[1].Split('=', 2)[1]
            .Replace("%f", file, StringComparison.Ordinal).Replace("%p", path, StringComparison.Ordinal);

        using var shell = Process.Start("sh", ["-c", command]);
        await shell.WaitForExitAsync();

        Assert.Equal((exists ? 0 : NotInArchive, exists), (shell.ExitCode, File.Exists(path)));
    }
}
