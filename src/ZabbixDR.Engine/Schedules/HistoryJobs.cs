using ZabbixDR.Engine.PgBackRest.Info;

namespace ZabbixDR.Engine.Schedules;

/// <summary>The part of the backup jobs that reads and writes the <see cref="HistoryRecord"/>.</summary>
internal static class HistoryJobs
{
    public static string Functions { get; } = string.Join(
        '\n',
        $"most_forks={HistoryRecord.MostForks}",
        Program("sets", "info-sets.awk"),
        Program("history", "own-history.awk"),
        Program("counted", "counted-sets.awk"),
        NodeScript.Read("history-jobs.sh"));

    /// <summary>Prints the primary's timeline and system identifier, and then its history file.</summary>
    public static ObservingCommand ReadHistory(PostgresSettings postgres) =>
        Psql.OnCluster(postgres, EmbeddedText.ReadAsLine("server-history.sql")).ToObserving();

    private static string Program(string name, string file) =>
        $"{name}_program={ShellQuoting.Quote([NodeScript.Read(file)])}";
}
