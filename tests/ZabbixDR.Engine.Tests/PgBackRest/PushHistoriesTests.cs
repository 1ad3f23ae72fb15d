using System.Diagnostics;
using ZabbixDR.Engine.PgBackRest;

namespace ZabbixDR.Engine.Tests.PgBackRest;

public sealed class PushHistoriesTests : IDisposable
{
    private const string Collision = "[FileMoveError] unable to move 00000002.history.pgbackrest.tmp";
    private readonly DirectoryInfo _data = Directory.CreateTempSubdirectory("zabbixdr-histories-");

    public void Dispose() => _data.Delete(recursive: true);

    [Theory]
    [InlineData(Collision, 0, 0, 2)]
    [InlineData(Collision, 1, 0, 4)]
    [InlineData(Collision, 2, 104, 2)]
    [InlineData("[HostConnectError] no answer", 1, 104, 1)]
    public async Task Only_a_push_that_collides_with_the_archiver_is_repeated(
        string error, int failuresOfEachFile, int exitCode, int pushes)
    {
        var wal = _data.CreateSubdirectory("pg_wal").FullName;
        string[] histories = [$"{wal}/00000002.history", $"{wal}/00000003.history"];
        Array.ForEach(histories, file => File.WriteAllText(file, ""));
        var command = new PgBackRestCommands("zabbix", "postgres", null).PushHistories(_data.FullName, TimeSpan.Zero);
        var program = $$"""
            pgbackrest() {
                for last; do :; done
                echo pushed >>"$last"
                [ "$(wc -l <"$last")" -gt {{failuresOfEachFile}} ] || { echo '{{error}}' >&2; return 104; }
            }
            """;
        string[] arguments = ["-c", $"{program}\n{command.Arguments[1]}", .. command.Arguments.Skip(2)];

        using var shell = Process.Start(new ProcessStartInfo("sh", arguments) { RedirectStandardError = true })!;
        var said = await shell.StandardError.ReadToEndAsync();
        await shell.WaitForExitAsync();

        Assert.Equal((exitCode, exitCode == 0 ? "" : $"{error}\n"), (shell.ExitCode, said));
        Assert.Equal(pushes, histories.Sum(file => File.ReadAllLines(file).Length));
    }
}
