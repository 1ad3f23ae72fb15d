using System.Diagnostics;
using ZabbixDR.Engine.Nodes.Files;

namespace ZabbixDR.Engine.Tests.Postgres;

/// <summary>Runs replay-limits.sh on a folder that stands for /proc and /sys.</summary>
public sealed class ReplayLimitsTests : IDisposable
{
    private const long Gigabyte = 1L << 30;

    private readonly string _root = Directory.CreateTempSubdirectory("zabbixdr-").FullName;

    public ReplayLimitsTests()
    {
        Write("proc/sys/vm/overcommit_memory", "0");
        Write("proc/self/cgroup", "1:name=systemd:/\n0::/system.slice/zabbixdr-server.service");
        Write("sys/fs/cgroup/system.slice/zabbixdr-server.service/memory.max", "max");
        SetAvailable(8 * Gigabyte);
    }

    public void Dispose() => Directory.Delete(_root, recursive: true);

    [Theory]
    [InlineData(100L << 20, "32")]
    [InlineData(8 * Gigabyte, "1024")]
    [InlineData(4000 * Gigabyte, "4096")]
    public void The_buffers_take_an_eighth_of_the_available_memory_within_limits(long available, string expected)
    {
        SetAvailable(available);

        Assert.Equal(expected, Buffers());
    }

    [Fact]
    public void Without_overcommit_only_the_memory_that_is_not_committed_counts()
    {
        Write("proc/sys/vm/overcommit_memory", "2");

        Assert.Equal("128", Buffers());
    }

    [Theory]
    [InlineData("", "memory.max")]
    [InlineData("/system.slice", "memory.max")]
    [InlineData("/system.slice", "memory.high")]
    public void The_limit_of_a_container_or_a_slice_counts_without_its_cache(string group, string limit)
    {
        Write($"sys/fs/cgroup{group}/memory.max", $"{8 * Gigabyte}");
        Write($"sys/fs/cgroup{group}/{limit}", $"{4 * Gigabyte}");
        Write($"sys/fs/cgroup{group}/memory.stat", $"anon {Gigabyte}\nfile {2 * Gigabyte}\nshmem {Gigabyte}");

        Assert.Equal("256", Buffers());
    }

    [Fact]
    public void The_fullest_file_system_decides_and_keeps_its_reserve() => Assert.Equal(
        "100", Run("df() { printf 'Avail Size\\n90000 100000\\n1000 4000\\n'; }; free_space a b | share 32 2048"));

    private string Buffers() => Run("free_memory \"$1\" | share 32 4096");

    private string Run(string call)
    {
        var script = $"{NodeScript.Read("replay-limits.sh")}\nset -eu\n{call}";
        var start = new ProcessStartInfo("sh", ["-c", script, "sh", _root]) { RedirectStandardOutput = true };
        using var shell = Process.Start(start)!;
        return shell.StandardOutput.ReadToEnd().Trim();
    }

    private void SetAvailable(long bytes) => Write(
        "proc/meminfo", $"MemAvailable: {bytes >> 10} kB\nCommitLimit: 6291456 kB\nCommitted_AS: 5242880 kB");

    private void Write(string name, string text)
    {
        var file = Path.Combine(_root, name);
        Directory.CreateDirectory(Path.GetDirectoryName(file)!);
        File.WriteAllText(file, text + "\n");
    }
}
