using System.Globalization;

namespace ZabbixDR.Lab;

/// <summary>Fills a single server with 20,000 hosts and years of data, or with a tenth of that.</summary>
/// <param name="lab">The lab, in its saved state.</param>
/// <param name="divisor">1 for the full size, and 10 for a tenth.</param>
internal sealed class LargeLab(TwoSiteLab lab, int divisor)
{
    public const string Host = "zabbix";

    private const string NodeJournals = "/var/lib/zabbixdr/runs";
    private const string Scripts = "/opt/large";
    private static readonly TimeSpan s_limit = TimeSpan.FromHours(1);

    /// <summary>The module's state on the management host, as XDG_STATE_HOME.</summary>
    public string State => Path.Combine(lab.OperatorFolder, "state");

    public async Task FillAsync(Phases phases, CancellationToken cancellation)
    {
        if (lab.Plan.Generation.Name != "single") throw new LabException("only the generation single can be filled");
        if (Directory.Exists(State)) throw new LabException($"lab {lab.Plan.Name} is filled already; reset it first");
        await phases.RunAsync($"{60 / divisor} kept sets", () => BackUpAsync(cancellation));
        await phases.RunAsync($"{500 / divisor} runs", () => Task.Run(CopyJournal, cancellation));
        await phases.RunAsync("hosts, events, partitions, WAL", () => FillServerAsync(cancellation));
        await phases.RunAsync("a full backup", () => RunAsync("$null = Invoke-PgBackRestBackup Full", cancellation));
        await phases.RunAsync("everything healthy", () => lab.WaitHealthyAsync(s_limit, cancellation));
    }

    // The long WAL will lie between the last two full backups. The retention must leave it to later ones too.
    private Task BackUpAsync(CancellationToken cancellation)
    {
        var topology = File.ReadAllText(lab.TopologyFile)
            .Replace("    full: 2\n", "    full: 5\n    keep: true\n", StringComparison.Ordinal);
        File.WriteAllText(lab.TopologyFile, topology + DemoTopology.Schedule);
        return RunAsync($"& '{LabHome.Description("large/backups.ps1")}'", cancellation);
    }

    // The copies differ from the real run in their id, which has the time.
    private void CopyJournal()
    {
        var own = Directory.GetFiles(State, "*.jsonl", SearchOption.AllDirectories);
        foreach (var file in own.Concat(Directory.GetFiles(lab.HostFile(Host, NodeJournals), "*.jsonl")))
        {
            var (id, text) = (Path.GetFileNameWithoutExtension(file), File.ReadAllText(file));
            var today = DateTime.ParseExact(id[..8], "yyyyMMdd", CultureInfo.InvariantCulture);
            for (var days = 1; days < 500 / divisor; days++)
            {
                var copy = $"{today.AddDays(-days):yyyyMMdd}{id[8..]}";
                File.WriteAllText(
                    file.Replace(id, copy, StringComparison.Ordinal),
                    text.Replace(id, copy, StringComparison.Ordinal).Replace(
                        $"{today:yyyy-MM-dd}", $"{today.AddDays(-days):yyyy-MM-dd}", StringComparison.Ordinal));
            }
        }
    }

    private async Task FillServerAsync(CancellationToken cancellation)
    {
        Directory.CreateDirectory(lab.HostFile(Host, Scripts));
        foreach (var file in Directory.GetFiles(LabHome.Description("large")))
            File.Copy(file, lab.HostFile(Host, $"{Scripts}/{Path.GetFileName(file)}"));
        var settings = lab.HostFile(Host, "/etc/zabbix/zabbix_server.conf");
        File.AppendAllText(settings, "CacheSize=2G\nTrendCacheSize=256M\n");

        var (paths, unit) = (lab.HostPaths, $"postgresql@{lab.Plan.Generation.PostgresVersion}-main");
        string[][] commands =
        [
            ["systemctl", "stop", "zabbix-server"],
            ["systemctl", "stop", unit],
            [
                "runuser", "-u", "postgres", "--", "bash", $"{Scripts}/fill.sh", Scripts, paths.PostgresPrograms,
                paths.PostgresData, paths.PostgresConfig, $"{divisor}",
            ],
            ["systemctl", "start", unit],
            ["systemctl", "start", "zabbix-server"],
        ];
        foreach (var command in commands) await lab.ExecCheckedAsync(Host, command, s_limit, null, cancellation);
    }

    private async Task RunAsync(string command, CancellationToken cancellation)
    {
        var pwsh = Prerequisites.FindOnPath("pwsh") ?? throw new LabException("filling a lab needs pwsh on PATH");
        var script = $"$ErrorActionPreference = 'Stop'; Import-Module '{Repository.StagedModule}'; "
            + $"$null = Connect-DrDeployment '{lab.TopologyFile}'; {command}";
        var program = lab.AsOperator(
            "env", $"XDG_STATE_HOME={State}", $"KEPT_SETS={60 / divisor}", pwsh, "-NoProfile", "-Command", script);
        if (await program.RunAttachedAsync(cancellation) != 0) throw new LabException($"this failed: {command}");
    }
}
