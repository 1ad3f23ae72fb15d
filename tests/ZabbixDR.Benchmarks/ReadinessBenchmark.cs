using System.Diagnostics;
using ZabbixDR.Lab;

namespace ZabbixDR.Benchmarks;

/// <summary>
/// All of Test-DrReadiness in an open PowerShell, against the checklist of the manual procedure, typed over ssh. On
/// a lab that is up. The checklist's eleventh point is no command.
/// </summary>
internal static class ReadinessBenchmark
{
    private const double Goal = 0.5;
    private const string Snapshot = "/var/tmp/benchmark.db";

    public static async Task<bool> RunAsync(int rounds)
    {
        var lab = TwoSiteLab.Open(Environment.GetEnvironmentVariable("ZABBIXDR_LAB") ?? "default");
        await lab.WaitHealthyAsync();
        await using var shell = await OperatorShell.OpenAsync(lab, Repository.StagedModule, lab.TopologyFile, default);
        (await shell.TypeAsync("Invoke-PgBackRestBackup Full; Save-EtcdSnapshot; Backup-DrConfiguration")).OrThrow();
        var endpoint = $"ETCDCTL_ENDPOINTS=https://{lab.Plan.Host("etcd-1").Address}:2379";
        await lab.ExecCheckedAsync("etcd-1", "env", endpoint, "etcdctl", "snapshot", "save", Snapshot);
        var checklist = Checklist(lab, await lab.LeaderAsync());

        Console.WriteLine($"readiness: Test-DrReadiness, {rounds} pairs");
        var pairs = new List<(double Base, double Ours)>();
        for (var round = 0; round <= rounds; round++)
        {
            var theirs = round % 2 == 0 ? await TimeAsync(checklist) : 0;
            var ours = await TimeAsync("$null = Test-DrReadiness");
            pairs.Add((round % 2 == 0 ? theirs : await TimeAsync(checklist), ours));
        }

        pairs.RemoveAt(0);
        await lab.ExecCheckedAsync("etcd-1", "rm", Snapshot);
        Duel.Row("the checklist over ssh, s", pairs.Select(pair => pair.Base));
        Duel.Row("Test-DrReadiness, s", pairs.Select(pair => pair.Ours));
        var ratio = Duel.Row("time, ours / the checklist's", pairs.Select(pair => pair.Ours / pair.Base));
        return Duel.Judge($"at most {Goal:0.0} of the checklist's time (median of the pairs)", ratio <= Goal);

        async Task<double> TimeAsync(string command)
        {
            var clock = Stopwatch.StartNew();
            (await shell.TypeAsync(command)).OrThrow();
            return clock.Elapsed.TotalSeconds;
        }
    }

    // Where the lab has no such folder or cron file, another one is read.
    private static string Checklist(TwoSiteLab lab, string leader)
    {
        const string PgBackRest = "sudo -u postgres pgbackrest --stanza=zabbix-cluster";
        (string Host, string Command)[] commands =
        [
            (leader, $"{PgBackRest} info"),
            (leader, $"{PgBackRest} check"),
            (leader, $"{PgBackRest} verify"),
            (leader, $"sudo -u postgres psql -p {lab.Plan.Generation.PostgresPort} -c \"TABLE pg_stat_archiver\""),
            ("etcd-1", "ls -la /var/tmp"),
            ("etcd-1", $"sudo etcdutl snapshot status {Snapshot}"),
            ("zbx-siteA", "ls -la /var/backups"),
            (leader, "cat /etc/crontab"),
            ("etcd-1", "cat /etc/crontab"),
            (leader, $"sudo patronictl -c {lab.HostPaths.PatroniFile} show-config"),
        ];
        return string.Join(
            "; ", commands.Select(one => $"$null = ssh zabbixdr@{lab.Plan.Host(one.Host).Address} '{one.Command}'"));
    }
}
