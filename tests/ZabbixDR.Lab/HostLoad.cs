using System.Collections.Concurrent;
using System.Diagnostics;
using System.Diagnostics.Tracing;
using System.Globalization;

namespace ZabbixDR.Lab;

/// <summary>What an action costs the hosts of a lab. Other work on this machine does not count.</summary>
/// <param name="Sent">The names of the commands that a module in this process has sent to its nodes.</param>
/// <param name="Processes">The processes and threads that the hosts have started, less those of idle hosts.</param>
public sealed record HostLoad(IReadOnlyCollection<string> Sent, int Processes)
{
    private static readonly TimeSpan s_idleTime = TimeSpan.FromSeconds(2);

    public int Commands => Sent.Count;

    /// <summary>Measures the hosts that run before the action. None of them may be powered off during it.</summary>
    public static async Task<HostLoad> OfAsync(TwoSiteLab lab, Func<Task> action)
    {
        var hosts = lab.Hosts.Select(host => host.Name).Where(lab.IsRunning).ToList();
        var idle = await CountAsync(lab, hosts, () => Task.Delay(s_idleTime));

        using var listener = new CommandListener();
        var busy = await CountAsync(lab, hosts, action);
        return new HostLoad([.. listener.Sent], busy.Started - (int)(idle.Started * (busy.Time / idle.Time)));
    }

    /// <summary>
    /// Requires that an action stays within limits. A busy machine makes the module ask again, which only adds to the
    /// counts. So an action that can be repeated may get several attempts.
    /// </summary>
    /// <exception cref="LabException">No attempt has stayed within both limits.</exception>
    public static async Task<HostLoad> RequireAsync(
        TwoSiteLab lab, int commands, int processes, Func<Task> action, int attempts = 1)
    {
        var load = await OfAsync(lab, action);
        if (load.Commands <= commands && load.Processes <= processes) return load;
        return attempts > 1
            ? await RequireAsync(lab, commands, processes, action, attempts - 1)
            : throw new LabException($"the limits are {commands} commands and {processes} processes; it took {load}");
    }

    /// <summary>The counts, and the most frequent commands.</summary>
    public override string ToString() => $"{Commands} commands, {Processes} processes and threads" + string.Concat(
        Sent.CountBy(name => name).OrderByDescending(one => one.Value).Take(20)
            .Select(one => $"\n{one.Value,5} {one.Key}"));

    private static int Number(string text) => int.Parse(text, CultureInfo.InvariantCulture);

    // Each host has a PID namespace, which gives each new process and thread the next number.
    private static async Task<(int Started, TimeSpan Time)> CountAsync(
        TwoSiteLab lab, List<string> hosts, Func<Task> action)
    {
        var before = await Task.WhenAll(hosts.Select(ReadAsync));
        var clock = Stopwatch.StartNew();
        await action();
        var after = await Task.WhenAll(hosts.Select(ReadAsync));

        // The reader has taken a number too.
        var started = before.Zip(after, (one, two) => ((two.Last - one.Last + two.Limit) % two.Limit) - 1).Sum();
        return (started, clock.Elapsed);

        async Task<(int Last, int Limit)> ReadAsync(string host)
        {
            var outcome = await lab.ExecCheckedAsync(host, "cat", "/proc/loadavg", "/proc/sys/kernel/pid_max");
            var words = outcome.Output.Split([' ', '\n']);
            return (Number(words[4]), Number(words[5]));
        }
    }

    private sealed class CommandListener : EventListener
    {
        public ConcurrentQueue<string> Sent { get; } = [];

        protected override void OnEventSourceCreated(EventSource eventSource)
        {
            if (eventSource.Name == "ZabbixDR") EnableEvents(eventSource, EventLevel.Informational);
        }

        protected override void OnEventWritten(EventWrittenEventArgs eventData)
        {
            if (eventData is { EventName: "CommandSent", Payload: [string name, ..] }) Sent.Enqueue(name);
        }
    }
}
