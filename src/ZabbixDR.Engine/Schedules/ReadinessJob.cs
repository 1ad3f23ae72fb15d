namespace ZabbixDR.Engine.Schedules;

/// <summary>Tells a bad verdict of the readiness job from a failure of the job itself.</summary>
internal static class ReadinessJob
{
    /// <summary>The exit code of scheduled-jobs.ps1 if the job has worked, and the verdict is not Ready.</summary>
    public const int BadVerdictExitCode = 10;

    // A job stays installed across an upgrade. That of release fe3f6fba exits with 1 in both cases, and its error
    // begins with one of these if it has no failure of its own.
    private static readonly string[] s_releasedVerdicts = ["ERROR: NotReady: ", "ERROR: Unknown: "];

    /// <summary>Whether the last run failed only because of its verdict.</summary>
    public static bool HasOnlyBadVerdict(DrSchedule job) => job.ExitCode == BadVerdictExitCode
        || s_releasedVerdicts.Any(start => job.Message?.StartsWith(start, StringComparison.Ordinal) is true);
}
