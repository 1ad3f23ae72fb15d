using System.Text.RegularExpressions;

namespace ZabbixDR.Lab.Tests;

/// <summary>Changes the major version of Zabbix with real packages, on single and trixie. A reset undoes it.</summary>
internal sealed class ZabbixReleases(TwoSiteLab lab)
{
    public const string Old = "6.0";

    private static readonly TimeSpan s_limit = TimeSpan.FromMinutes(5);

    private static readonly string? s_ownPackage = RootTree.OwnPackages()
        .SingleOrDefault(path => Path.GetFileName(path).StartsWith("zabbix-server-pgsql_", StringComparison.Ordinal));

    /// <summary>The lab's own version: Debian's, or that of the packages that replace it.</summary>
    public static string New { get; } = s_ownPackage is null
        ? "7.0"
        : Regex.Match(Path.GetFileName(s_ownPackage), @"\d+\.\d+").Value;

    /// <summary>What dbversion has for it: 7040000 for 7.4.</summary>
    public static int NewSchema { get; } = (Version.Parse(New).Major * 1_000_000) + (Version.Parse(New).Minor * 10_000);

    private IEnumerable<string> Servers => lab.Plan.WithRole(LabPlan.ZabbixRole).Select(host => host.Name);

    /// <summary>Installs 6.0 on all Zabbix hosts, and starts it on a new database.</summary>
    public async Task BecomeOldAsync()
    {
        await Task.WhenAll(Servers.Select(host => RunAsync(host, "stop")));
        await Task.WhenAll(Servers.Select(host => InstallAsync(host, Old)));
        await RunAsync(await lab.LeaderAsync(), "database");
        foreach (var host in Servers) await StartAsync(host);
    }

    /// <summary>Installs the server's package, and neither starts nor stops it.</summary>
    public Task InstallAsync(string host, string release) => RunAsync(host, "install", release);

    /// <returns>The path of the server's program on that host.</returns>
    public async Task<string> UnpackAsync(string host, string folder = "/opt/zabbix-new")
    {
        await RunAsync(host, "unpack", New, folder);
        return $"{folder}/usr/sbin/zabbix_server";
    }

    /// <summary>Starts Zabbix, and waits until it is active or a standby, which is after any upgrade.</summary>
    public Task StartAsync(string host) => RunAsync(host, "start");

    private async Task RunAsync(string host, params string[] arguments)
    {
        string[] files = ["-ru", ZabbixPackages.Folder, LabHome.Description("releases/zabbix.sh")];
        await new ExternalCommand(["cp", .. files, lab.HostFile(host, "/var/tmp")]).RunCheckedAsync();
        if (s_ownPackage is not null)
        {
            var folder = lab.HostFile(host, $"/var/tmp/zabbix-releases/{New}");
            await ZabbixDR.Lab.Files.RemoveAsync(folder, default);
            await new ExternalCommand("install", "-Dt", folder, s_ownPackage).RunCheckedAsync();
        }

        await lab.ExecCheckedAsync(host, ["sh", "/var/tmp/zabbix.sh", .. arguments], s_limit);
    }
}
