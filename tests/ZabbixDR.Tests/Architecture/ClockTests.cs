using Mono.Cecil;

namespace ZabbixDR.Tests.Architecture;

public sealed class ClockTests
{
    [Fact]
    public void The_engine_reads_the_time_and_waits_only_through_its_clock()
    {
        // Five move the end of a limit that the clock has made. SshTransport pauses on a blocked thread, where a timer
        // would need a second one.
        string[] allowed =
        [
            "CheckRun CancelAfter", "Clock get_System", "FirstAnswer CancelAfter", "RemoteShell Change",
            "SeparateReads CancelAfter", "SshTransport WaitOne", "WaitWatch CancelAfter",
        ];

        var direct = Staged.Engine.Calls.Where(call => UsesSystemTime(call.Method))
            .Select(call => $"{call.Caller} {call.Method.Name}");

        Assert.Equal(allowed, direct.Distinct().Order());
    }

    [Fact]
    public void Only_Poll_waits_for_a_condition()
    {
        // The others pause once, race a timer against an answer, send a heartbeat, or retry a failed step.
        string[] allowed =
        [
            "Deadline", "Deadline", "PatroniClient", "Poll", "ProcessPipes", "RunExecutor", "SeparateReads",
            "ServerProgress", "SilentHost", "SilentHost", "SpareChannel", "StartServices", "UndoConfiguration",
            "UnitOutput",
        ];

        var pausing = Staged.Engine.Calls
            .Where(call => call.Method is { DeclaringType.Name: "Clock", Name: "DelayAsync" })
            .Select(call => call.Caller);

        // Each call is listed, so that none of these types gains a polling loop either.
        Assert.Equal(allowed, pausing.Order());
        Assert.Equal(
            ["Clock"],
            Staged.Engine.Calls.Where(call => call.Method is { DeclaringType.Name: "Task", Name: "Delay" })
                .Select(call => call.Caller));
    }

    private static bool UsesSystemTime(MethodReference method)
    {
        var (owner, takes) = (method.DeclaringType, method.Parameters.Select(one => one.ParameterType.Name).ToList());
        return (owner.Name, method.Name) switch
        {
            ("DateTime" or "DateTimeOffset", "get_Now" or "get_UtcNow" or "get_Today") => true,
            ("Stopwatch", _) or ("TimeProvider", "get_System") => true,
            (_, "get_TickCount" or "get_TickCount64") => true,
            _ when !owner.Namespace.StartsWith("System.Threading", StringComparison.Ordinal) => false,
            _ when takes.Contains("TimeProvider") => false,
            (_, "Delay" or "Sleep" or "CancelAfter") or ("Timer", _) => true,
            ("CancellationTokenSource", ".ctor") => takes.Count > 0,
            _ => takes.Contains("TimeSpan"),
        };
    }
}
