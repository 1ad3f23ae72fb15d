using ZabbixDR.Engine.PgBackRest.Repository;
using ZabbixDR.Engine.PgBackRest.Wal;
using ZabbixDR.Engine.Postgres;
using ZabbixDR.Engine.Recovery.Acceptance;

namespace ZabbixDR.Engine.Tests.Recovery.Acceptance;

public sealed class LastCommitCheckTests
{
    private static readonly RecoveryLog s_replay = RecoveryLog.Read(
    [
        "2027-01-04 12:00:09.000 UTC [1] LOG:  redo done at 0/5000100 system usage: CPU: user: 0.00 s",
        "2027-01-04 12:00:09.000 UTC [1] LOG:  last completed transaction was at log time 2027-01-04 12:00:00.5+00",
    ]);

    [Theory]
    [InlineData("archived 2 0/05000100 2027-01-04 12:00:00.500000", null)]
    [InlineData("archived 2 0/05000108 2027-01-04 12:01:00.500000", "to 2027-01-04 12:01:00Z (1 min")]
    [InlineData("saved 2 0/06000028\narchived 2 0/05000100", "the old WAL has a commit at 0/6000028")]
    [InlineData("unread 000000020000000000000005 its content differs from what was archived", "data lacks")]
    [InlineData("unread 000000020000000000000005 ERROR: [049]: unable to connect", "data may lack")]
    public void The_replay_must_reach_each_commit_that_was_found(string output, string? finding) =>
        Assert.Contains(finding ?? "none", $"{Check(5).Evaluate(output.Split('\n'), s_replay) ?? (object)"none"}");

    [Fact]
    public void Saved_commits_of_another_timeline_count_unless_the_user_has_named_one()
    {
        string[] found = ["saved 1 0/09000028", "archived 2 0/05000100"];

        Assert.NotNull(Check(5).Evaluate(found, s_replay));
        Assert.Null((Check(5) with { IsNamed = true }).Evaluate(found, s_replay));
    }

    [Fact]
    public void Without_any_commit_the_replay_must_reach_the_segments_that_were_searched()
    {
        Assert.Null(Check(60).Evaluate([], s_replay));
        Assert.NotNull(Check(80).Evaluate([], s_replay));
    }

    [Fact]
    public void Only_the_segments_of_the_followed_history_are_searched_and_the_newest_first()
    {
        var server = new StandaloneServer("run", "/bin", "/data", null, null!) { Options = [] };

        var searched = Check(4).Command(server, ["fetch"]).SkipWhile(word => word != "fetch").Skip(1);

        Assert.Equal(["2-4", "2-3", "1-2", "1-1"], searched.Select(name => $"{name[7]}-{name[23]}"));
    }

    [Fact]
    public void WAL_of_a_newer_PostgreSQL_proves_nothing()
    {
        using var programs = new StandInPrograms();
        programs.Add("pg_waldump", ":");
        programs.Add("sha1sum", $"echo {new string('a', 40)}");
        var fetch = programs.Add("fetch", """printf '\043\321' >"$2" """);
        var script = Check(4).Command(new("run", "/bin", "/data", null, null!) { Options = [] }, [fetch]);
        (script[4], script[5]) = (programs.Folder, programs.Folder);

        var missed = Check(4).Evaluate(programs.Run(script).Output.Split('\n'), s_replay);

        Assert.False(missed?.IsProven);
        Assert.Contains("its format is newer than ZabbixDR knows", $"{missed}");
    }

    // Timeline 2 leaves timeline 1 in segment 3, and timeline 1 goes on to segment 9.
    private static LastCommitCheck Check(int last)
    {
        var segments = Enumerable.Range(1, 9).Select(number => new WalSegment(1, number))
            .Concat(Enumerable.Range(3, last - 2).Select(number => new WalSegment(2, number)));
        var files = segments.Select(one => one.Name(WalSegment.DefaultSize))
            .Select(name => new RepositoryFile($"17-1/0/{name}-{new string('a', 40)}.gz", 1, default));
        var archive = WalArchive.Of(files, WalSegment.DefaultSize)[0] with
        {
            Ways = new Dictionary<int, TimelinePath> { [2] = TimelinePath.Parse("1\t0/3000100\tpromoted", 2)! },
        };
        return new(archive, 2);
    }
}
