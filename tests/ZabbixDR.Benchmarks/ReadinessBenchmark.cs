using System.Diagnostics;
using ZabbixDR.Lab;

namespace ZabbixDR.Benchmarks;

/// <summary>The commands that only read the deployment, in a real PowerShell, on a lab that is up.</summary>
internal static class ReadinessBenchmark
{
    private const double Goal = 0.5;
    private const int ProcessGoal = 1200;
    private const double SingleServerGoal = 0.4;
    private const double ReportGoal = 1.3;
    private const double FirstCommandGoal = 1.5;
    private const string Readiness = "$null = Test-DrReadiness";
    private const string Scenario = "$null = Get-DrScenario";
    private const string Snapshot = "/var/tmp/benchmark.db";

    /// <summary>Against the checklist of the manual procedure, over ssh. Its eleventh point is no command.</summary>
    public static async Task<bool> RunAsync(int rounds)
    {
        var lab = await OpenLabAsync();
        await using var shell = await OpenShellAsync(lab);
        await BackUpAsync(shell);
        var endpoint = $"ETCDCTL_ENDPOINTS=https://{lab.Plan.Host("etcd-1").Address}:2379";
        await lab.ExecCheckedAsync("etcd-1", "env", endpoint, "etcdctl", "snapshot", "save", Snapshot);
        var checklist = Checklist(lab, await lab.LeaderAsync());

        Console.WriteLine($"readiness: Test-DrReadiness, {rounds} pairs");
        var pairs = await PairsAsync(rounds, () => TimeAsync(shell, checklist), () => TimeAsync(shell, Readiness));
        await lab.ExecCheckedAsync("etcd-1", "rm", Snapshot);
        var processes = await ProcessesAsync(lab, shell, Readiness, rounds);
        var ofScenario = await ProcessesAsync(lab, shell, Scenario, rounds);
        Duel.Row("the checklist over ssh, s", pairs.Select(pair => pair.Base));
        Duel.Row("Test-DrReadiness, s", pairs.Select(pair => pair.Ours));
        var ratio = Duel.Row("time, ours / the checklist's", pairs.Select(pair => pair.Ours / pair.Base));
        var started = Duel.Row("its processes and threads", processes);
        Duel.Row("those of Get-DrScenario", ofScenario);
        return Duel.Judge($"at most {Goal:0.0} of the checklist's time (median of the pairs)", ratio <= Goal)
            & Duel.Judge($"at most {ProcessGoal} processes and threads on the hosts", started <= ProcessGoal);
    }

    /// <summary>The lab "single" against the cluster, which both must be up.</summary>
    public static async Task<bool> SingleServerAsync(int rounds)
    {
        await using var cluster = await OpenShellAsync(await OpenLabAsync());
        await BackUpAsync(cluster);
        await using var single = await OpenShellAsync(TwoSiteLab.Open("single"));
        const string Backups = "Invoke-PgBackRestBackup Full; Backup-DrConfiguration";
        (await single.TypeAsync($"{RecoveryRun.BeginArchiving}; {Backups}")).OrThrow();

        Console.WriteLine($"readiness-single: Test-DrReadiness, {rounds} pairs");
        var pairs = await PairsAsync(rounds, () => TimeAsync(cluster, Readiness), () => TimeAsync(single, Readiness));
        Duel.Row("the cluster, s", pairs.Select(pair => pair.Base));
        Duel.Row("the single server, s", pairs.Select(pair => pair.Ours));
        var ratio = Duel.Row("time, single server / cluster", pairs.Select(pair => pair.Ours / pair.Base));
        return Duel.Judge($"at most {SingleServerGoal:0.0} of the cluster's time", ratio <= SingleServerGoal);
    }

    public static async Task<bool> ReportAsync(int rounds)
    {
        await using var shell = await OpenShellAsync(await OpenLabAsync());
        await BackUpAsync(shell);

        Console.WriteLine($"report: Export-DrReport, {rounds} pairs");
        const string Report = "$null = Export-DrReport benchmark.html -Force";
        var pairs = await PairsAsync(rounds, () => TimeAsync(shell, Readiness), () => TimeAsync(shell, Report));
        Duel.Row("Test-DrReadiness, s", pairs.Select(pair => pair.Base));
        Duel.Row("Export-DrReport, s", pairs.Select(pair => pair.Ours));
        var ratio = Duel.Row("time, report / readiness", pairs.Select(pair => pair.Ours / pair.Base));
        return Duel.Judge($"at most {ReportGoal:0.0} times readiness (median of the pairs)", ratio <= ReportGoal);
    }

    /// <summary>A new process has imported the module and read the topology, and has asked no node yet.</summary>
    public static async Task<bool> FirstCommandAsync(int rounds)
    {
        var lab = await OpenLabAsync();
        await using var open = await OpenShellAsync(lab);

        Console.WriteLine($"first-command: Get-DrScenario, {rounds} pairs");
        var pairs = await PairsAsync(rounds, () => TimeAsync(open, Scenario), FirstAsync);
        Duel.Row("in an open session, s", pairs.Select(pair => pair.Base));
        Duel.Row("as the first command, s", pairs.Select(pair => pair.Ours));
        var more = Duel.Row("difference, s", pairs.Select(pair => pair.Ours - pair.Base));
        return Duel.Judge($"at most {FirstCommandGoal:0.0} s more (median of the pairs)", more <= FirstCommandGoal);

        async Task<double> FirstAsync()
        {
            await using var fresh = await OpenShellAsync(lab);
            return await TimeAsync(fresh, Scenario);
        }
    }

    private static async Task<TwoSiteLab> OpenLabAsync()
    {
        var lab = TwoSiteLab.Open(Environment.GetEnvironmentVariable("ZABBIXDR_LAB") ?? "default");
        await lab.WaitHealthyAsync();
        return lab;
    }

    private static Task<OperatorShell> OpenShellAsync(TwoSiteLab lab) =>
        OperatorShell.OpenAsync(lab, Repository.StagedModule, lab.TopologyFile, default);

    private static async Task BackUpAsync(OperatorShell shell) =>
        (await shell.TypeAsync("Invoke-PgBackRestBackup Full; Save-EtcdSnapshot; Backup-DrConfiguration")).OrThrow();

    // In alternating order. The first pair is discarded.
    private static async Task<List<(double Base, double Ours)>> PairsAsync(
        int rounds, Func<Task<double>> timeBase, Func<Task<double>> timeOurs)
    {
        var pairs = new List<(double Base, double Ours)>();
        for (var round = 0; round <= rounds; round++)
        {
            var theirs = round % 2 == 0 ? await timeBase() : 0;
            var ours = await timeOurs();
            pairs.Add((round % 2 == 0 ? theirs : await timeBase(), ours));
        }

        return pairs[1..];
    }

    private static async Task<List<double>> ProcessesAsync(
        TwoSiteLab lab, OperatorShell shell, string command, int rounds)
    {
        var counts = new List<double>();
        while (counts.Count < rounds)
        {
            counts.Add((await HostLoad.OfAsync(lab, () => TimeAsync(shell, command))).Processes);
        }

        return counts;
    }

    private static async Task<double> TimeAsync(OperatorShell shell, string command)
    {
        var clock = Stopwatch.StartNew();
        (await shell.TypeAsync(command)).OrThrow();
        return clock.Elapsed.TotalSeconds;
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
        var ssh = $"ssh -F none -i {lab.OperatorFolder}/id_ed25519 "
            + $"-o UserKnownHostsFile={lab.OperatorFolder}/known_hosts";
        return string.Join(
            "; ", commands.Select(one => $"$null = {ssh} zabbixdr@{lab.Plan.Host(one.Host).Address} '{one.Command}'"));
    }
}
