namespace ZabbixDR.Engine.Runs.Waits;

/// <summary>An error of PostgreSQL in the log of a Zabbix server.</summary>
/// <param name="Kind">Its reason and its remedy.</param>
/// <param name="Line">The error with its hint. Its detail and its statement have values, and are left out.</param>
/// <param name="IsLasting">Whether it has come again and again.</param>
internal sealed partial record LoggedRefusal(RefusalKind Kind, string Line, bool IsLasting)
{
    private const int Repeats = 3;
    private static readonly TimeSpan s_recent = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan s_burst = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan s_episode = TimeSpan.FromMinutes(3);

    /// <summary>The refusal in the last minute of a log; null if there is none.</summary>
    public static LoggedRefusal? In(List<(string Line, DateTime? Time)> log)
    {
        var end = log.Max(one => one.Time);

        // A later connection that fails for another reason shows that the fault is another one now.
        var over = log.FindLastIndex(
            one => one.Line.Contains("[Z3001]", StringComparison.Ordinal) && KindOf(one.Line) is null);

        // Damage is that of one server. After a lost connection, as in a switchover, Zabbix may use another one.
        var lost = log.FindLastIndex(one => ConnectionLost().IsMatch(one.Line));
        var all = log.Select((one, index) => (one.Line, one.Time, Kind: KindOf(one.Line), IsOfEarlier: index < lost))
            .Skip(over + 1).Where(one => end - one.Time <= s_episode && one.Kind is not null)
            .Where(one => !(one.IsOfEarlier && one.Kind == RefusalKind.Damage)).ToList();
        var last = all.Where(one => end - one.Time <= s_recent).OrderBy(one => one.Kind != RefusalKind.Other)
            .LastOrDefault();
        if (last.Kind is null)
        {
            return null;
        }

        var same = all.FindAll(one => one.Kind == last.Kind);
        var isLasting = same.Count >= Repeats && last.Time - same[0].Time >= s_burst;
        return new(last.Kind, ServiceError.Of(last.Line, isPermanent: false).Line, isLasting);
    }

    private static RefusalKind? KindOf(string line) => OfDatabase().IsMatch(line) && !Handled().IsMatch(line)
        ? RefusalKind.Of(line) ?? (OfStatement().IsMatch(line) ? RefusalKind.Other : null)
        : null;

    [GeneratedRegex(@"^\s*\S+ \[Z300[158]\] ")]
    private static partial Regex OfDatabase();

    [GeneratedRegex(@"PGRES_FATAL_ERROR:(?!FATAL)\w+ ?:  ")]
    private static partial Regex OfStatement();

    [GeneratedRegex(
        @"^\s*\S+ \[Z3005\] .*(terminating connection|server closed the connection|no connection to the server"
        + "|SSL connection has been closed|SSL SYSCALL|server conn crashed|server shutting down)")]
    private static partial Regex ConnectionLost();

    // Zabbix retries after a deadlock and on a standby, and drops a value that it has already.
    [GeneratedRegex(
        "deadlock detected|read-only transaction|(during|with) recovery|current transaction is aborted"
        + @"|\[Z3008\].*(history|trends)|duplicate key.*(history|trends)")]
    private static partial Regex Handled();
}
