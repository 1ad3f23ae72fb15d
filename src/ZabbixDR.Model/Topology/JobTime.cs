namespace ZabbixDR;

/// <summary>When a job of the schedule runs.</summary>
/// <param name="Job">The job.</param>
/// <param name="Time">The time as in systemd.time(7), such as <c>Mon..Sat 01:00</c>; null if it is not to run.</param>
public sealed record JobTime(DrScheduledJob Job, string? Time)
{
    /// <summary>The default times, used if the topology file specifies none.</summary>
    public static IReadOnlyList<JobTime> Usual { get; } =
    [
        new(DrScheduledJob.FullBackup, "Sun 01:00"),
        new(DrScheduledJob.DiffBackup, "Mon..Sat 01:00"),
        new(DrScheduledJob.Verify, "Sun 07:00"),
        new(DrScheduledJob.EtcdSnapshot, "02:00"),
        new(DrScheduledJob.Configuration, "03:00"),
        new(DrScheduledJob.RestoreDrill, "Wed 04:00"),
        new(DrScheduledJob.Readiness, "*:30"),
    ];
}
