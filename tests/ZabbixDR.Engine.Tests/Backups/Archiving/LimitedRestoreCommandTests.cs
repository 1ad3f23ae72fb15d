using System.Diagnostics;
using ZabbixDR.Engine.Backups.Archiving;

namespace ZabbixDR.Engine.Tests.Backups.Archiving;

/// <summary>Runs the command in a shell, as PostgreSQL does, with a program that stands for pgBackRest.</summary>
[Trait("Category", "Slow")]
public sealed class LimitedRestoreCommandTests : IDisposable
{
    // Repository 1 fails after the time limit, and 2 has the file A only.
    private const string Program =
        """
        echo "$1" >>calls
        case $* in --repo=2*' A '*) exit 0 ;; --repo=2*) exit 1 ;; esac
        sleep 2; exit 49
        """;

    private readonly string _data = Directory.CreateTempSubdirectory("zabbixdr-").FullName;

    public void Dispose() => Directory.Delete(_data, recursive: true);

    [Fact]
    public void A_repository_that_hangs_is_asked_once_and_hides_no_other()
    {
        Assert.Equal((0, 1), (Run("A"), Run("B")));

        Assert.Equal(["--repo=1", "--repo=2", "--repo=2"], File.ReadAllLines(Path.Combine(_data, "calls")));
    }

    [Fact]
    public void A_recovery_to_a_target_has_no_limit_and_ends_at_an_error()
    {
        File.WriteAllText(Path.Combine(_data, "recovery.signal"), "");

        Assert.Equal((0, 126), (Run("A"), Run("B")));
    }

    [Fact]
    public void The_command_for_several_repositories_gives_its_program_back() =>
        Assert.Equal("get --stanza=z", RestoreCommand.ProgramIn(RestoreCommand.For("get --stanza=z", [1, 2])));

    [Theory]
    [InlineData("/pgbackrest --config=/z --stanza=z archive-get %f \"%p\"", "/pgbackrest --config=/z --stanza=z")]
    [InlineData("pgbackrest archive-get --stanza z %f %p", "pgbackrest --stanza z")]
    [InlineData("pgbackrest --stanza='z' --repo=1 archive-get %f %p", "pgbackrest --stanza='z'")]
    [InlineData("cp /archive/%f %p", "pgbackrest --stanza=z")]
    public void The_command_keeps_the_options_of_a_right_one_and_is_not_changed_again(string old, string program)
    {
        var target = new ArchivingTarget("z", null);

        var command = target.GetInsteadOf(old);

        Assert.Equal(RestoreCommand.For(program, [1]), command);
        Assert.Equal(command, target.GetInsteadOf(command));
        Assert.Equal((true, false), (RestoreCommand.CanHang(old), RestoreCommand.CanHang(command)));
    }

    private int Run(string file)
    {
        Directory.CreateDirectory(Path.Combine(_data, "pg_stat_tmp"));
        File.WriteAllText(Path.Combine(_data, "get"), Program);
        var command = RestoreCommand.For("sh get", [1, 2])
            .Replace($"KILL {RestoreCommand.TimeLimit.TotalSeconds}", "KILL 1.5", StringComparison.Ordinal)
            .Replace("%f", file, StringComparison.Ordinal);
        using var shell = Process.Start(new ProcessStartInfo("sh", ["-c", command]) { WorkingDirectory = _data })!;
        shell.WaitForExit();
        return shell.ExitCode;
    }
}
