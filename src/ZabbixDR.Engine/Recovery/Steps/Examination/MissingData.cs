namespace ZabbixDR.Engine.Recovery.Steps.Examination;

/// <summary>The error for a recovery that has ended without all that it was to bring back.</summary>
public static class MissingData
{
    /// <summary>The id of the finding.</summary>
    internal const string Finding = "missing";

    /// <summary>The error; null if nothing is missing, or the run is of another kind.</summary>
    public static DrException? After(DrRun run) =>
        run is PgPointInTimeRestore result && result.Findings.FirstOrDefault(one => one.Id == Finding) is { } missing
            ? RecoveredDataMissing(result, missing)
            : null;

    /// <error>A recovery has ended, and some of the data that it recovered is missing again.</error>
    private static DrException RecoveredDataMissing(PgPointInTimeRestore result, PgRecoveryFinding missing) =>
        DrException.Of(
            DrErrorKind.InvalidData,
            result.Node,
            "Checking the recovered data in production",
            missing.Text,
            "The service is running. If a retention job has deleted data that you need, recover again with "
                + "-SuspendRetention, or restore a table with Restore-PgTable.");
}
