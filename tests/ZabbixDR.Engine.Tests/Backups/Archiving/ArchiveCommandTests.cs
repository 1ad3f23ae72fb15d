using System.Diagnostics;
using ZabbixDR.Engine.Backups.Archiving;

namespace ZabbixDR.Engine.Tests.Backups.Archiving;

/// <summary>Runs the command in a shell, as PostgreSQL does, with a program that stands for pgBackRest.</summary>
public sealed class ArchiveCommandTests : IDisposable
{
    // While the file hang exists, repository 1 does not answer.
    private const string Program =
        """
        echo "$*" >>calls
        [ -f hang ] || exit 0
        case $* in --archive-timeout*) exit 82 ;; --repo=1*) exit 137 ;; *repo1-hangs*) exit 104 ;; esac
        """;

    private readonly string _data = Directory.CreateTempSubdirectory("zabbixdr-").FullName;

    public void Dispose() => Directory.Delete(_data, recursive: true);

    [Fact]
    public void While_all_answer_a_segment_takes_one_call() =>
        Assert.Equal((0, "--archive-timeout=10 archive-push pg_wal/A"), Run());

    [Fact]
    public void A_repository_that_hangs_is_left_out_until_it_answers_and_the_segment_stays_unarchived()
    {
        const string Without =
            "--reset-repo1-host --repo1-type=posix --repo1-path=/dev/null/repo1-hangs archive-push pg_wal/A";
        const string Questions = "--repo=1 repo-ls|--repo=2 repo-ls";
        var late = Path.Combine(_data, "pg_stat_tmp", "late-push");
        File.WriteAllText(Path.Combine(_data, "hang"), "");

        Assert.Equal((104, $"--archive-timeout=10 archive-push pg_wal/A|{Questions}|{Without}"), Run());
        Assert.Equal((104, Without), Run());

        File.Delete(Path.Combine(_data, "hang"));
        File.SetLastWriteTimeUtc(late, DateTime.UtcNow.AddMinutes(-2));
        Assert.Equal((0, $"{Questions}|archive-push pg_wal/A"), Run());
        Assert.False(File.Exists(late));
    }

    [Theory]
    [InlineData("/pgbackrest --config=/z --stanza=z archive-push %p", "/pgbackrest --config=/z --stanza=z")]
    [InlineData("pgbackrest archive-push --archive-timeout=5 --stanza='z' '%p'", "pgbackrest --stanza='z'")]
    [InlineData("/bin/true", "pgbackrest --stanza=z")]
    public void The_command_keeps_the_options_of_a_right_one_and_is_plain_for_one_repository(string old, string program)
    {
        var target = new ArchivingTarget("z", null) { Repositories = [1, 3] };

        var command = target.PushInsteadOf(old);

        Assert.Equal(ArchiveCommand.For(program, "z", [1, 3]), command);
        Assert.Equal((command, true), (target.PushInsteadOf(command), target.IsPush(command)));
        Assert.Equal($"{program} archive-push \"%p\"", new ArchivingTarget("z", null).PushInsteadOf(command));
    }

    [Fact]
    public void The_query_to_a_repository_has_only_options_that_it_takes() => Assert.Contains(
        " /pgbackrest --config=/z --stanza z --repo=$r repo-ls",
        ArchiveCommand.For("/pgbackrest --process-max=4 --config=/z --stanza z --archive-async", "z", [1, 2]),
        StringComparison.Ordinal);

    [Fact]
    public void A_plain_command_is_wanted_only_with_one_repository()
    {
        const string Plain = "pgbackrest --stanza=z archive-push %p";
        var one = new ArchivingTarget("z", null);
        var two = one with { Repositories = [1, 2] };

        Assert.Equal((true, false), (one.IsWantedPush(Plain), two.IsWantedPush(Plain)));
    }

    private (int Code, string Calls) Run()
    {
        var calls = Path.Combine(_data, "calls");
        Directory.CreateDirectory(Path.Combine(_data, "pg_stat_tmp"));
        File.WriteAllText(Path.Combine(_data, "push"), Program);
        File.Delete(calls);
        var command = ArchiveCommand.For("PROGRAM", Path.GetFileName(_data), [1, 2])
            .Replace("PROGRAM", "sh push", StringComparison.Ordinal)
            .Replace("%p", "pg_wal/A", StringComparison.Ordinal);
        using var shell = Process.Start(new ProcessStartInfo("sh", ["-c", command]) { WorkingDirectory = _data })!;
        shell.WaitForExit();
        return (shell.ExitCode, string.Join('|', File.ReadAllLines(calls)));
    }
}
