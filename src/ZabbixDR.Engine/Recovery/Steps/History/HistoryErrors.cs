using ZabbixDR.Engine.Recovery.Steps.Postgres;
using ZabbixDR.Engine.Runs.Plans;

namespace ZabbixDR.Engine.Recovery.Steps.History;

/// <summary>The errors of carrying history over a recovery.</summary>
public static class HistoryErrors
{
    private const string Carrying = "Carrying history from the kept data";

    /// <summary>The error for a recovery that has succeeded, but could not carry the history; else null.</summary>
    public static DrException? After(DrPlan plan, DrRun run) =>
        plan.First<KeepHistory>() is KeepHistory step
        && PointInTimeFacts.Of(run) is var facts
        && facts.TryGetValue(PointInTimeFacts.HistoryFailure, out var failure)
            ? HistoryNotCarried(step, failure, hasCrashed: facts.ContainsKey(PointInTimeFacts.HistoryCrash))
            : null;

    /// <error>-KeepHistory was given, but the host has no old data with later values.</error>
    internal static DrException HistoryNotOnHost(string node) => DrException.Refusal(
        DrErrorKind.Precondition,
        node,
        "Planning the rebuild",
        "-KeepHistory needs old data of the same database that is newer than the target, and the host has none",
        "Mount the old data volume, or rebuild without -KeepHistory.");

    /// <error>-KeepHistory was given, but Zabbix's tables were dropped from the data in use.</error>
    internal static DrException HistoryTablesMissing(string node) => DrException.Refusal(
        DrErrorKind.Precondition,
        node,
        "Planning the recovery",
        "-KeepHistory reads the data in use, which has none of Zabbix's tables",
        "Recover without -KeepHistory. The history and trends up to the target come back.");

    /// <error>-KeepHistory needs the old data, which -InPlace overwrites.</error>
    internal static DrException KeepHistoryInPlace() => DrException.Refusal(
        DrErrorKind.InvalidInput,
        null,
        "Planning the recovery",
        "-KeepHistory reads the old data, which -InPlace overwrites",
        "Use only one of them.");

    /// <error>The recovery succeeded, but the history was not carried over. The old data is kept.</error>
    private static DrException HistoryNotCarried(KeepHistory step, string failure, bool hasCrashed) => DrException.Of(
        DrErrorKind.Remote,
        step.Node,
        Carrying,
        failure,
        hasCrashed
            ? $"The recovery itself succeeded. The missing history stays in {step.Kept}."
            : "The recovery itself succeeded. Fix the cause, then run: "
                + $"Restore-ZabbixHistory {step.Node}:{step.Kept} (with your -ExcludeItem, if any).");

    /// <error>-ExcludeItem has no meaning if no history is carried over.</error>
    internal static DrException ExcludeItemAlone() => DrException.Refusal(
        DrErrorKind.InvalidInput,
        null,
        "Planning the recovery",
        "-ExcludeItem excludes items from the history that is carried over, and none is",
        "Omit -ExcludeItem, or -SkipHistory and -InPlace.");

    /// <error>No directory was named, and none has the data from before a recovery.</error>
    internal static DrException KeptHistoryMissing() => DrException.Of(
        DrErrorKind.NotFound,
        null,
        Carrying,
        "no data from before a recovery was found",
        "Get-PgKeptData lists the kept data, and names the nodes that do not answer. -InPlace keeps none.");

    /// <error>No directory was named, and several have the data from before a recovery.</error>
    internal static DrException KeptHistoryAmbiguous(IEnumerable<PgKeptData> kept) => DrException.Refusal(
        DrErrorKind.InvalidInput,
        null,
        Carrying,
        $"several recoveries have kept data: {string.Join(", ", kept.Select(data => $"{data.Node}:{data.Path}"))}",
        "Specify one of them, or use all of them: Get-PgKeptData | Restore-ZabbixHistory");

    /// <error>The kept directory is not the data that was in use before a recovery.</error>
    internal static DrException KeptDataWithoutHistory(PgKeptData data) => DrException.Of(
        DrErrorKind.InvalidData,
        data.Node,
        $"Carrying history from {data.Path}",
        "it is not the data that was in use before a recovery",
        "Only a directory DATADIRECTORY.before-RUN has values that a recovery left behind.");

    /// <error>The run that kept the data has not ended, and its rollback needs the data as it is.</error>
    internal static DrException KeptDataOfOpenRun(PgKeptData data) => DrException.Of(
        DrErrorKind.Busy,
        data.Node,
        $"Carrying history from {data.Path}",
        data.Needed!,
        $"First finish the run. Get-DrRun {data.Run} shows its status.");

    /// <error>No journal records the time to which the database was recovered.</error>
    internal static DrException HistoryStartUnknown(PgKeptData data) => DrException.Of(
        DrErrorKind.NotFound,
        data.Node,
        $"Carrying history from {data.Path}",
        $"no journal of run {data.Run} records the time to which the database was recovered",
        "Specify the time of the earliest value with -After.");

    /// <error>History is copied locally on the primary's node, but the kept data is on another node.</error>
    internal static DrException KeptDataNotOnPrimary(HistorySource source, string primary) => DrException.Of(
        DrErrorKind.Busy,
        source.Node,
        $"Carrying history from {source.Path}",
        $"the primary is {primary}, and values are not copied between nodes",
        $"Make {source.Node} the primary with Invoke-PatroniSwitchover, and try again.")
        .Advising(RepairCmdlets.Switchover);

    /// <error>A pattern of -ExcludeItem matches no item of the kept data, so nothing was written.</error>
    internal static DrException ExcludedItemUnknown(HistorySource source, string pattern) => DrException.Refusal(
        DrErrorKind.NotFound,
        source.Node,
        $"Carrying history from {source.Path}",
        $"no item there matches {pattern}",
        "Use the host's technical name and the item's key, as they were before the recovery.");

    /// <error>Another command is already copying history from this kept data.</error>
    internal static DrException HistoryCarriedByAnother(HistorySource source) => DrException.Of(
        DrErrorKind.Busy,
        source.Node,
        $"Carrying history from {source.Path}",
        "another command is already doing this",
        "Wait until it has finished.");

    /// <error>The values were copied, but the active Zabbix server could not be restarted.</error>
    internal static DrException ZabbixNotRestarted(string reason, Exception? cause = null) => DrException.Of(
        DrErrorKind.Remote,
        null,
        "Restarting the active Zabbix server",
        reason,
        "The values were copied, but triggers see them only after a restart. Run Restore-ZabbixHistory again. "
            + "Or run it with -NoRestart, and restart the server yourself.",
        cause);
}
