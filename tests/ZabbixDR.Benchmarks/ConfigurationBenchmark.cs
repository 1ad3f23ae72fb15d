using System.Globalization;
using System.Security.Cryptography;
using System.Text.RegularExpressions;
using ZabbixDR.Lab;

namespace ZabbixDR.Benchmarks;

/// <summary>
/// The configuration files of seven nodes, 50 MB on each, against a shell script that packs them on each node and
/// fetches them with scp, on a lab that is up.
/// </summary>
internal static class ConfigurationBenchmark
{
    private const double Target = 0.5;
    private const string Bulk = "/etc/zabbix/bench";

    // 500 files of text that shrinks by a quarter.
    private const string Fill =
        $"mkdir -p {Bulk}; head -c 37500000 /dev/urandom | base64 | split -b 100000 -a 3 - {Bulk}/";

    // What each node packs, as root.
    private const string Pack =
        "set -e; d=$(mktemp -d); for p in /etc/zabbix /usr/lib/zabbix/alertscripts /usr/lib/zabbix/externalscripts "
        + "/etc/patroni /etc/pgbackrest /etc/etcd; do [ ! -e $p ] || cp -a --parents $p $d; done; "
        + "tar -czf /tmp/bench.tar.gz -C $d .; rm -rf $d; chown zabbixdr /tmp/bench.tar.gz";

    public static async Task<bool> RunAsync(int rounds)
    {
        var lab = TwoSiteLab.Open(Environment.GetEnvironmentVariable("ZABBIXDR_LAB") ?? "default");
        var pwsh = ImportBenchmark.FindPwsh() ?? throw new InvalidOperationException("there is no pwsh on PATH");
        await lab.WaitHealthyAsync();
        var work = Directory.CreateTempSubdirectory("zabbixdr-bench-");
        var folder = work.CreateSubdirectory("archives").FullName;
        var isWideFast = await CompareHostFilesAsync(lab, pwsh, rounds, null);
        await File.WriteAllTextAsync($"{work}/pack.sh", Pack);
        await Task.WhenAll(lab.Hosts.Select(host => lab.ExecCheckedAsync(host.Name, "sh", "-c", Fill)));
        try
        {
            var options = $"-F none -i {lab.OperatorFolder}/id_ed25519 -o BatchMode=yes "
                + $"-o UserKnownHostsFile={lab.OperatorFolder}/known_hosts";
            var addresses = string.Join(' ', lab.Hosts.Select(host => host.Address));
            var script = $"set -e; for a in {addresses}; do ssh {options} zabbixdr@$a sudo sh <{work}/pack.sh; "
                + $"scp -q {options} zabbixdr@$a:/tmp/bench.tar.gz {folder}/$a.tar.gz; done";
            var ours = $"Import-Module '{Repository.StagedModule}'; Connect-DrDeployment '{lab.TopologyFile}' "
                + $"-WarningAction Ignore; Backup-DrConfiguration '{folder}'";
            string[] inside = ["nsenter", $"--net=/run/netns/{lab.NetworkNamespace}", "--"];
            Console.WriteLine($"configuration: {lab.Hosts.Count} nodes with 50 MB each, {rounds} pairs");
            var (theirSize, ourSize) = (0L, 0L);
            var duel = new Duel(
                new Candidate("ssh and scp", [.. inside, "sh", "-c", script]),
                new Candidate(
                    "Backup-DrConfiguration",
                    [
                        .. inside, pwsh, "-NoProfile", "-NonInteractive", "-Command",
                        $"$ErrorActionPreference = 'Stop'; {ours}",
                    ]))
            {
                Prepare = () =>
                {
                    (theirSize, ourSize) = (Math.Max(theirSize, SizeOf("10.*")), Math.Max(ourSize, SizeOf("zabbix-*")));
                    Array.ForEach(Directory.GetFiles(folder), File.Delete);
                    return Task.CompletedTask;
                },
            };
            var pairs = await duel.FightAsync(rounds);
            await duel.Prepare();
            duel.Print(pairs);
            var ratio = Duel.Row(
                "time, ours / the script's", pairs.Select(pair => pair.Ours.Elapsed / pair.Base.Elapsed));
            var sizes = string.Create(
                CultureInfo.InvariantCulture,
                $"an archive no larger: {ourSize / 1e6:0.0} MB, {theirSize / 1e6:0.0} MB");
            return Duel.Judge($"at most {Target} of the script's time (median of the pairs)", ratio <= Target)
                & Duel.Judge(sizes, ourSize <= theirSize) & isWideFast;
        }
        finally
        {
            work.Delete(recursive: true);
            await Task.WhenAll(lab.Hosts.Select(host => lab.ExecCheckedAsync(host.Name, "rm", "-r", Bulk)));
        }

        long SizeOf(string pattern) => Directory.GetFiles(folder, pattern).Sum(file => new FileInfo(file).Length);
    }

    /// <summary>The hosts as they are, with configuration.hostFiles and without it. Any generation will do.</summary>
    /// <param name="rounds">The number of pairs.</param>
    /// <param name="other">The module that archives without it; by default this build.</param>
    public static Task<bool> HostFilesAsync(int rounds, string? other) => CompareHostFilesAsync(
        TwoSiteLab.Open(Environment.GetEnvironmentVariable("ZABBIXDR_LAB") ?? "default"),
        ImportBenchmark.FindPwsh() ?? throw new InvalidOperationException("there is no pwsh on PATH"),
        rounds,
        other);

    private static async Task<bool> CompareHostFilesAsync(TwoSiteLab lab, string pwsh, int rounds, string? other)
    {
        const double Most = 2;
        var work = Directory.CreateTempSubdirectory("zabbixdr-bench-");
        var files = new List<string>();
        try
        {
            await File.WriteAllTextAsync($"{work}/key", RandomNumberGenerator.GetHexString(64));
            if (!OperatingSystem.IsWindows())
            {
                File.SetUnixFileMode($"{work}/key", UnixFileMode.UserRead);
            }

            Console.WriteLine($"configuration.hostFiles: {lab.Hosts.Count} nodes, {rounds} pairs");
            var duel = new Duel(Backup(false, other ?? Repository.StagedModule), Backup(true, Repository.StagedModule));
            var pairs = await duel.FightAsync(rounds);
            duel.Print(pairs);

            // The start of pwsh is the same on both sides, and would flatter the ratio.
            Duel.Row("the archive without, s", pairs.Select(pair => Seconds(pair.Base)));
            Duel.Row("the archive with, s", pairs.Select(pair => Seconds(pair.Ours)));
            var ratio = Duel.Row("time, with / without", pairs.Select(pair => Seconds(pair.Ours) / Seconds(pair.Base)));
            return Duel.Judge($"at most {Most} times as long (median of the pairs)", ratio <= Most);
        }
        finally
        {
            work.Delete(recursive: true);
            files.ForEach(File.Delete);
        }

        static double Seconds(Sample sample) => double.Parse(sample.Output, CultureInfo.InvariantCulture);

        // The file stands beside the lab's own, whose paths are relative.
        Candidate Backup(bool hostFiles, string module)
        {
            var section = $"configuration: {{ directory: {work}/{hostFiles}, key: 'file:{work}/key'"
                + (hostFiles ? " }\n" : ", hostFiles: false }\n");
            var topology = Regex.Replace(File.ReadAllText(lab.TopologyFile), @"(?m)^configuration:.*\n( .*\n)*", "");
            files.Add($"{lab.OperatorFolder}/bench-{hostFiles}.yaml");
            File.WriteAllText(files[^1], topology + section);
            var script = $"$ErrorActionPreference = 'Stop'; Import-Module '{module}'; "
                + $"$null = Connect-DrDeployment '{files[^1]}' -WarningAction Ignore; "
                + "\"$((Backup-DrConfiguration 6>$null).Duration.TotalSeconds)\"";
            return new(
                $"hostFiles {hostFiles}",
                ["nsenter", $"--net=/run/netns/{lab.NetworkNamespace}", "--", pwsh, "-NoProfile", "-Command", script]);
        }
    }
}
