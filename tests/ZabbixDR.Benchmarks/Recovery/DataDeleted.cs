using ZabbixDR.Lab;

namespace ZabbixDR.Benchmarks;

/// <summary>A mistake that a point-in-time recovery undoes. The lab is not reset, so that it keeps its size.</summary>
/// <param name="lab">The lab.</param>
/// <param name="gibibytes">How much the database grows first.</param>
/// <param name="onXfs">Whether the data moves to XFS first.</param>
internal sealed class DataDeleted(TwoSiteLab lab, int gibibytes, bool onXfs) : Disaster(lab)
{
    public override string Name => "point-in-time recovery";

    public override string Command => $"Restore-PgPointInTime '{Target:O}' {(KeepsHistory ? "" : "-SkipHistory")}";

    public override bool StopsZabbix => true;

    public override double Goal => onXfs ? 0.5 : 0.9;

    public override Disaster WithDefaults => new DataDeleted(Lab, gibibytes, onXfs) { KeepsHistory = true };

    public override string Section => "data-deleted";

    private bool KeepsHistory { get; init; }

    public override async Task SetUpAsync()
    {
        if (onXfs)
        {
            await XfsDisk.MoveDataAsync(Lab);
        }

        // A row takes a kilobyte of the table.
        const string Rows = "SELECT n, repeat(md5(n::text), 30) AS filler FROM generate_series(1, 1000000) n";
        var leader = await Lab.LeaderAsync();
        await Lab.QueryAsync(leader, "zabbix", $"CREATE TABLE IF NOT EXISTS filler AS {Rows} LIMIT 0");
        string[] psql = [.. Lab.Psql, "-d", "zabbix", "-c"];
        for (var gibibyte = 1; gibibyte <= gibibytes; gibibyte++)
        {
            await Lab.ExecCheckedAsync(leader, [.. psql, $"INSERT INTO filler {Rows}"], Limit);
        }

        // Otherwise autovacuum writes gigabytes of WAL during the first run, which only that run has to replay.
        await Lab.ExecCheckedAsync(leader, [.. psql, "VACUUM ANALYZE filler"], Limit);
    }

    // Both recoveries keep the old data. It and the backups of earlier runs would fill the disk.
    public override async Task CleanUpAsync()
    {
        const string Remove = "rm -rf \"$0\".before-* \"$0\".old-*";
        foreach (var host in Lab.Plan.WithRole(LabPlan.PostgresRole))
        {
            await Lab.ExecCheckedAsync(host.Name, ["sh", "-c", Remove, Lab.HostPaths.PostgresData], Limit);
        }

        await Lab.WaitHealthyAsync(Limit);
        await RunPgBackRestAsync(await Lab.LeaderAsync(), "--repo1-retention-full=1", "expire");
    }

    public override async Task CauseAsync(OperatorShell shell)
    {
        // pgBackRest has the end of the backup in whole seconds, and the target must be later.
        await Task.Delay(TimeSpan.FromSeconds(1));
        var leader = await Lab.LeaderAsync();
        Target = DateTimeOffset.UtcNow;
        await Lab.QueryAsync(leader, "zabbix", "CREATE TABLE undone ()");
    }

    public override string IsRecovered(DateTimeOffset since) =>
        $"to_regclass('undone') IS NULL AND {base.IsRecovered(since)}";

    public override bool MeetsOutageGoal(double ours, double ratio) => gibibytes switch
    {
        0 => Duel.Judge("at most 0.5 of the manual's time without writes", ratio <= 0.5),
        _ when Lab.Plan.Generation.IsSingle =>
            Duel.Judge("at most 0.3 of the manual's time without writes", ratio <= 0.3),
        _ => Duel.Judge("less than 15 s without writes", ours < 15),
    };
}
