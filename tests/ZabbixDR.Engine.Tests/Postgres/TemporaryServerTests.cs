using ZabbixDR.Engine.Postgres;

namespace ZabbixDR.Engine.Tests.Postgres;

/// <summary>temporary-server.sh, with a server that only writes its postmaster.pid.</summary>
public sealed class TemporaryServerTests : IDisposable
{
    private readonly StandInPrograms _programs = new();

    public void Dispose() => _programs.Dispose();

    [Theory]
    [InlineData("", "write 2 'ready   '; exec sleep 9", "ready")]
    [InlineData("write 1 'ready   '", "write 2 'ready   '; exec sleep 9", "ready")]
    [InlineData("write 1 'ready   '", "exit 1", "ended")]
    [InlineData("", "write 2 'standby '; exit 1", "ended")]
    public void Only_the_status_of_the_new_server_ends_the_wait_for_it(string before, string server, string outcome) =>
        Assert.Equal($"{outcome}\n", Run(before, server, "await_server && echo ready || echo ended"));

    [Fact]
    public void The_caller_counts_the_attempts_and_can_end_the_wait() => Assert.Equal(
        "1\n2\nstill runs\n",
        Run(
            "count() { echo $1; [ $1 -lt 2 ]; }",
            "write 2 starting; exec sleep 9",
            "await_server count || { is_server_running && echo still runs; }"));

    // The lines are those of src/include/utils/pidfile.h.
    private string Run(string before, string server, string wait) => _programs.Run(
    [
        "sh", "-euc",
        $$"""
        {{StandaloneServer.Functions}}
        cd {{_programs.Folder}}
        write() { printf '%s\n' "$1" /ready 1799523402 5432 /ready '' '  1  2' "$2" >postmaster.pid; }
        serve() { {{server}}; }
        {{before}}
        start_server '' . serve >/dev/null 2>&1
        {{wait}}
        kill $server 2>/dev/null
        """,
    ]).Output;
}
