using System.Diagnostics;
using ZabbixDR.Engine.Nodes.Files;
using ZabbixDR.Engine.PgBackRest.Restore;
using ZabbixDR.Engine.Recovery.Targets;

namespace ZabbixDR.Engine.Tests.PgBackRest;

/// <summary>Runs the restore_command of a replay in a shell, with programs that stand for pgBackRest and df.</summary>
public sealed class RestoreCommandTests : IDisposable
{
    private const string Segment = "000000010000000000000005";
    private const string Queue = "base/pgsql_tmp/pgsql_tmp.zabbixdr-wal/archive/zabbix/in";

    private readonly string _data = Directory.CreateTempSubdirectory("zabbixdr 100% ").FullName;
    private readonly string[] _firstCalls;

    // Most tests concern a replay that has come as far as the prefetch.
    public RestoreCommandTests()
    {
        Assert.All([1, 2, 3], number => Assert.Equal(0, Fetch(Named(number))));
        _firstCalls = Calls;
        File.Delete(In("calls"));
    }

    private string[] Calls => File.Exists(In("calls")) ? File.ReadAllLines(In("calls")) : [];

    public void Dispose() => Directory.Delete(_data, recursive: true);

    // PostgreSQL stops for a code above 125. Any lower one ends the recovery, and the server is promoted.
    [Theory]
    [InlineData(0, 0)]
    [InlineData(1, 1)]
    [InlineData(49, 126)]
    [InlineData(103, 126)]
    public void Only_a_file_that_is_not_there_ends_the_archive(int code, int expected) =>
        Assert.All([Segment, "00000002.history"], name => Assert.Equal(expected, Fetch(name, code, code)));

    // 82 is pgBackRest's timeout, 50 a lock that another process holds, and 1 says that the archive lacks the file.
    [Theory]
    [InlineData(82, 0, 0)]
    [InlineData(50, 0, 0)]
    [InlineData(82, 1, 1)]
    [InlineData(82, 49, 126)]
    [InlineData(0, 49, 0)]
    [InlineData(1, 0, 0)]
    [InlineData(1, 49, 126)]
    public void A_segment_that_was_not_prefetched_is_asked_for_synchronously(int first, int second, int expected) =>
        Assert.Equal(expected, Fetch(Segment, first, second));

    [Fact]
    public void The_first_three_segments_and_one_that_is_read_again_start_no_prefetch()
    {
        Fetch(Named(2));

        Assert.All([.. _firstCalls, Assert.Single(Calls)], call => Assert.EndsWith(" --no-archive-async", call));
    }

    [Fact]
    public void A_segment_that_a_later_timeline_lacks_is_prefetched_from_the_earlier_one()
    {
        Assert.Equal(1, Fetch("000000020000000000000005", 1, 1));
        Fetch(Segment);

        Assert.Contains($"{Segment} fetched --archive-async ", Calls[^1]);
    }

    [Fact]
    public void The_prefetch_overrides_a_priority_in_the_configuration_file_with_its_own()
    {
        Fetch(Segment);

        var levels = File.ReadAllText(In("priority")).Trim().Split(' ');
        Assert.Equal([levels[0], levels[0]], levels);
    }

    [Fact]
    public void The_prefetch_ends_after_three_failures_in_a_row()
    {
        int[] codes = [82, 82, 0, 82, 82, 1, 82, 82, 82, 82, 82];

        Assert.All(codes, (code, index) => Assert.Equal(0, Fetch(Named(5 + index), code)));

        Assert.Equal(9, Calls.Count(call => call.Contains(" --archive-async ")));
    }

    [Fact]
    public void Segments_are_prefetched_in_parallel_into_a_spool_that_PostgreSQL_removes()
    {
        Fetch(Segment);

        var call = Assert.Single(Calls);
        Assert.Contains($"archive-get {Segment} fetched --archive-async ", call);
        Assert.Contains($" --spool-path={In("base/pgsql_tmp/pgsql_tmp.")}", call);
        Assert.EndsWith(" --process-max=8", call);
    }

    [Theory]
    [InlineData(90_000, 512)]
    [InlineData(6_600, 200)]
    [InlineData(5_001, RecoverySpace.Prefetched >> 20)]
    [InlineData(10, RecoverySpace.Prefetched >> 20)]
    public void The_queue_shrinks_with_the_free_space_to_what_the_estimates_include(int free, long megabytes)
    {
        Fetch(Segment, free: free);

        Assert.Contains($" --archive-get-queue-max={megabytes}MB ", Assert.Single(Calls));
    }

    [Fact]
    public void Segments_that_are_too_large_for_the_queue_are_fetched_one_by_one()
    {
        Fetch(Segment, free: 5_000, segmentSize: 64);

        Assert.EndsWith(" --no-archive-async", Assert.Single(Calls));
    }

    [Fact]
    public void Of_the_queued_segments_only_every_fourth_one_starts_pgBackRest()
    {
        Directory.CreateDirectory(In(Queue));
        foreach (var name in "5678".Select(digit => Segment[..^1] + digit))
        {
            File.WriteAllText(In($"{Queue}/{name}"), name);
            Assert.Equal(0, Fetch(name));
        }

        Assert.Equal("000000010000000000000007", File.ReadAllText(In("fetched")));
        Assert.Contains(" 000000010000000000000008 ", Assert.Single(Calls));
    }

    private static string Named(int number) => $"0000000100000000{number:X8}";

    private string In(string name) => Path.Combine(_data, name);

    private int Fetch(string name, int ofAsync = 0, int ofSync = 0, int free = 90_000, int segmentSize = 16)
    {
        File.WriteAllText(In("fetch-wal.sh"), NodeScript.Read("fetch-wal.sh"));
        Install("df", $"echo Avail Size; echo {free} 100000");
        var answer = $"case $* in *--no-archive-async) exit {ofSync}; esac; exit {ofAsync}";
        Install("pgbackrest", $"echo \"$*\" >>calls; echo $(nice) $PGBACKREST_PRIORITY >priority; {answer}");
        var words = new RestoreCommands(new("zabbix", "postgres", null)).PrefetchWords(1, _data, _data, "/lock");
        var command = string.Join('%', RestoreCommands.AsRestoreCommand(words).Split("%%")
            .Select(part => part.Replace("%f", name).Replace("%p", "fetched")));
        var start = new ProcessStartInfo("sh", ["-c", command]) { WorkingDirectory = _data };
        start.Environment["PATH"] = $"{_data}:{start.Environment["PATH"]}";
        start.Environment["WAL_SEGMENT_MB"] = $"{segmentSize}";
        using var shell = Process.Start(start)!;
        shell.WaitForExit();
        return shell.ExitCode;
    }

    // A file that this process has written may still be open in a child of another test, and then cannot be executed.
    private void Install(string program, string script)
    {
        const string Write = "printf '#!/bin/sh\\n%s\\n' \"$1\" >\"$0\" && chmod +x \"$0\"";
        using var shell = Process.Start("sh", ["-c", Write, In(program), script]);
        shell.WaitForExit();
    }
}
