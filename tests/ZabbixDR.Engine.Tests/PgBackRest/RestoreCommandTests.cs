using System.Diagnostics;
using ZabbixDR.Engine.PgBackRest.Restore;

namespace ZabbixDR.Engine.Tests.PgBackRest;

public sealed class RestoreCommandTests
{
    // PostgreSQL stops for a code above 125. Any lower one ends the recovery, and the server is promoted.
    [Theory]
    [InlineData(0, 0)]
    [InlineData(1, 1)]
    [InlineData(49, 126)]
    [InlineData(103, 126)]
    public async Task Only_a_segment_that_is_not_there_ends_the_archive(int ofPgBackRest, int expected)
    {
        var commands = new RestoreCommands(new("zabbix", "postgres", null));
        foreach (var command in new[] { commands.FetchBeside(1, "/d", "/l"), commands.FetchAhead(1, "/d", "/f") })
        {
            var programs = $"pgbackrest() {{ return {ofPgBackRest}; }}; env() {{ pgbackrest; }}";
            using var shell = Process.Start("sh", ["-c", $"{programs}; {command}"]);
            await shell.WaitForExitAsync();

            Assert.Equal(expected, shell.ExitCode);
        }
    }

    // 82 is pgBackRest's timeout, and 50 a lock that another process holds.
    [Theory]
    [InlineData(82, 0, 0)]
    [InlineData(50, 0, 0)]
    [InlineData(82, 1, 1)]
    [InlineData(82, 49, 126)]
    [InlineData(0, 49, 0)]
    [InlineData(1, 49, 1)]
    public async Task Only_a_failed_asynchronous_call_is_repeated_synchronously(int first, int second, int expected)
    {
        var command = new RestoreCommands(new("zabbix", "postgres", null)).FetchAhead(1, "/d", "/f");
        var programs = $"pgbackrest() {{ case $* in *--no-archive-async*) return {second}; esac; return {first}; }}; "
            + "env() { pgbackrest \"$@\"; }";

        using var shell = Process.Start("sh", ["-c", $"{programs}; {command}"]);
        await shell.WaitForExitAsync();

        Assert.Equal(expected, shell.ExitCode);
    }
}
