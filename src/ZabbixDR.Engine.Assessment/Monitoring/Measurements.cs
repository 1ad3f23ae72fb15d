namespace ZabbixDR.Engine.Monitoring;

/// <summary>The figures for dashboards. Alerts come from the checks alone.</summary>
/// <param name="At">When they were read.</param>
/// <param name="Repositories">Each repository of the topology.</param>
/// <param name="VerifiedRestore">The start of the last restore drill that passed.</param>
/// <param name="Jobs">Each job that the topology wants.</param>
internal sealed record Measurements(
    DateTimeOffset At,
    IReadOnlyList<RepositoryMeasurement> Repositories,
    Measured<DateTimeOffset> VerifiedRestore,
    IReadOnlyList<JobMeasurement> Jobs);

/// <summary>A figure, or why there is none.</summary>
internal readonly record struct Measured<T>(T? Value, string WhyNot)
    where T : struct;

/// <summary>A repository.</summary>
/// <param name="Backup">The end of its newest backup.</param>
/// <param name="FullBackup">The end of its newest full backup.</param>
/// <param name="Window">The length of the recovery window that reaches until now; zero if none does.</param>
internal sealed record RepositoryMeasurement(
    int Number, Measured<DateTimeOffset> Backup, Measured<DateTimeOffset> FullBackup, Measured<TimeSpan> Window);

/// <summary>A job on a host.</summary>
/// <param name="Name">The name of the job.</param>
/// <param name="Node">The node, or "management" on whichever machine the jobs of the module run.</param>
/// <param name="Found">The job; null if its host could not be read.</param>
internal sealed record JobMeasurement(string Name, string Node, DrSchedule? Found);
