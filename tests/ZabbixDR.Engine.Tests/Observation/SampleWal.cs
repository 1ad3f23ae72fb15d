using ZabbixDR.Engine.PgBackRest.Wal;
using ZabbixDR.Engine.Postgres;
using ZabbixDR.Engine.Runs.Leftovers;

namespace ZabbixDR.Engine.Tests.Observation;

/// <summary>Measured servers. ReadWalEndTests shows that the real programs give such values.</summary>
internal static class SampleWal
{
    public const string Standby = "shut down in recovery";

    /// <summary>A server on timeline 2, or on timeline 3 if it has a fork.</summary>
    public static ServerData Server(string name, long commit, long end, string state = Standby, long? fork = null)
    {
        var path = fork is { } at ? TimelinePath.Parse($"2\t{new PgLsn(at)}", 3)! : TimelinePath.Alone(2);
        return new(name, null, new(new ControlFile(state, path.Timeline, new PgLsn(40), 0, default, 16 << 20)))
        {
            Wal = new(path, new(end), new(commit + 1)),
        };
    }

    /// <summary>The lines of wal-end.sh for a last commit and a last record, in the form of pg_waldump 15.</summary>
    public static string[] Records(PgLsn commit, PgLsn last, bool isSwitch = false) =>
    [
        Line("first", "Transaction", commit, "COMMIT"),
        Line("commit", "Transaction", commit, "COMMIT"),
        Line("last", "XLOG", last, isSwitch ? "SWITCH" : "NEXTOID"),
    ];

    private static string Line(string word, string manager, PgLsn at, string description) =>
        $"{word} rmgr: {manager,-11} len (rec/tot):     34/    34, tx:          0, lsn: {at}, prev 0/00000000, "
        + $"desc: {description} ";
}
