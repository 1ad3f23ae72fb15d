namespace ZabbixDR;

/// <summary>A scheduled job on a host.</summary>
[TypeData(
    nameof(Node), nameof(Job), nameof(Schedule), nameof(State), nameof(LastRun), nameof(LastResult), nameof(Message),
    nameof(NextRun), SerializationDepth = 3)]
public sealed record DrSchedule
{
    /// <summary>The node, or the name of the management host.</summary>
    public required string Node { get; init; }

    /// <summary>The job.</summary>
    public required DrScheduledJob Job { get; init; }

    /// <summary>
    /// When it runs, in the time zone of the host, as in systemd.time(7). Null if the topology does not schedule it.
    /// </summary>
    public required string? Schedule { get; init; }

    /// <summary>Whether it is installed as it should be.</summary>
    public required DrScheduleState State { get; init; }

    /// <summary>Why a job in the state Broken cannot run; otherwise null.</summary>
    public string? BrokenReason { get; init; }

    /// <summary>The files that a job in the state Broken lacks.</summary>
    public IReadOnlyList<string> MissingFiles
    {
        get => field.Listed();

        // A record compares lists by reference, and scripts compare jobs. So all jobs share the one empty list.
        init => field = value.Count == 0 ? [] : value;
    } = [];

    /// <summary>
    /// True if it runs as root without a home directory, as jobs of ZabbixDR 1.2.0 and earlier do. PowerShell then
    /// looks for modules in /tmp first. Install-DrSchedule corrects that.
    /// </summary>
    public bool LacksHome { get; init; }

    /// <summary>The name of its systemd unit; without systemd, of its file in /etc/cron.d or its task.</summary>
    public required string Unit { get; init; }

    /// <summary>The start of the last run, in UTC; null if there was none.</summary>
    public DateTimeOffset? LastRun { get; init; }

    /// <summary>How the last run ended; null if there was none.</summary>
    public DrScheduleResult? LastResult { get; init; }

    /// <summary>
    /// The exit code of the last run; null if it has none. The job Readiness exits with 10 if it ran successfully but
    /// its verdict is not Ready.
    /// </summary>
    public int? ExitCode { get; init; }

    /// <summary>The last line of its output: after a failure, the reason.</summary>
    public string? Message { get; init; }

    /// <summary>The next run, in UTC; null if there will be none.</summary>
    public DateTimeOffset? NextRun { get; init; }

    /// <inheritdoc/>
    public override string ToString() => $"{Job} on {Node}";
}
