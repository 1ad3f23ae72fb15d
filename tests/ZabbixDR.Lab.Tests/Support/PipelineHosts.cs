using System.IO.Compression;
using System.Xml.Linq;

namespace ZabbixDR.Lab.Tests;

/// <summary>
/// A management host with its schedule, and a build agent whose user has neither root nor more than the profile
/// Observe. Both have the package as users install it.
/// </summary>
internal sealed class PipelineHosts(TwoSiteLab lab) : IAsyncDisposable
{
    public const string Management = "zbx-siteB";
    public const string Agent = "zbx-siteA";
    public const string Record = "/var/lib/zabbixdr/readiness-lab.json";
    public const string AgentTopology = $"{Home}/zabbixdr.yaml";

    private const string Home = "/opt/gate/agent";
    private const string Modules = "/opt/gate/modules";
    private const string Rarely = "'*-02-29 00:00'";
    private const string AddReader = """
        etcdctl role add monitor
        etcdctl role grant-permission monitor --prefix read /service/zabbix-cluster/
        etcdctl user add monitor:reads
        etcdctl user grant-role monitor monitor
        """;

    private static readonly TimeSpan s_limit = TimeSpan.FromMinutes(5);

    // No timer fires during a test. The lab's disk is that of the machine, and trixie has no failsafe mode.
    private string Settings =>
        $$"""

        schedule:
          full-backup: {{Rarely}}
          diff-backup: {{Rarely}}
          verify: {{Rarely}}
          etcd-snapshot: {{Rarely}}
          configuration: {{Rarely}}
          restore-drill: {{Rarely}}
          readiness: {{Rarely}}
        readiness:
          maxArchiveAge: 1h
          minFreePercent: 1
          timeout: 3m
          runbook: runbook
          accepted:
            {{(lab.Plan.Generation.IsReference ? "backup.checksums" : "patroni.failsafe")}}:
              { status: warn, reason: as the lab is built, until: 9999-12-31 }
        """;

    private static string PowerShellFolder => PowerShellFactAttribute.Program!.DirectoryName!;

    /// <summary>Sets both up. The management host has a new snapshot, archive and runbook, and no record yet.</summary>
    public async Task InstallAsync()
    {
        await Task.WhenAll(InstallManagementAsync(), InstallAgentAsync(), RemoveAsync(Record));
        await ManageAsync(
            "Install-DrSchedule -Confirm:$false; Invoke-PgBackRestBackup Diff; Save-EtcdSnapshot; "
                + "Backup-DrConfiguration; Export-DrRunbook /etc/zabbixdr/runbook");
    }

    /// <summary>Runs commands on the management host.</summary>
    public Task ManageAsync(string commands) => lab.ExecCheckedAsync(
        Management,
        PowerShell($"$null = Connect-DrDeployment /etc/zabbixdr/zabbixdr.yaml; {commands}"),
        s_limit);

    /// <summary>Runs the gate on the agent, as docs/guide/operating.md does.</summary>
    /// <param name="ids">The ids of the checks.</param>
    /// <returns>The exit code, and the test cases of the JUnit file.</returns>
    public async Task<(int ExitCode, IReadOnlyList<GateCase> Cases)> GateAsync(string ids = "*")
    {
        var script = $$"""
            $gate = Join-Path (Get-Module ZabbixDR).ModuleBase Readiness.Tests.ps1
            $data = @{ Topology = '{{AgentTopology}}'; Id = '{{ids}}' -split ', ' }
            Invoke-Pester -Configuration @{
                Run = @{ Container = New-PesterContainer -Path $gate -Data $data; Exit = $true }
                TestResult = @{ Enabled = $true; OutputFormat = 'JUnitXml'; OutputPath = '{{Home}}/readiness.xml' }
            }
            """;
        var report = lab.HostFile(Agent, $"{Home}/readiness.xml");
        File.Delete(report);
        var run = await lab.ExecAsync(
            Agent, ["runuser", "-u", WatcherRights.User, "--", .. PowerShell(script)], s_limit);
        Assert.True(File.Exists(report), run.Output + run.Error);
        var cases = XDocument.Load(report).Descendants("testcase").Select(test => new GateCase(
            test.Attribute("name")!.Value,
            test.Attribute("status")!.Value,
            test.Elements().FirstOrDefault()?.Attribute("message")?.Value ?? ""));
        return (run.ExitCode, [.. cases]);
    }

    public async ValueTask DisposeAsync()
    {
        try
        {
            await ManageAsync("Uninstall-DrSchedule -Confirm:$false");
        }
        finally
        {
            await lab.ExecCheckedAsync(Management, "rm", "-rf", "/etc/zabbixdr");
            await RemoveAsync(Record, "/opt/gate");
            await lab.ExecAsync(
                lab.Plan.FirstMember.Name, "sh", "-c", "etcdctl user delete monitor; etcdctl role delete monitor");
        }
    }

    private Task<CommandOutcome[]> RemoveAsync(params string[] paths) =>
        Task.WhenAll(lab.Hosts.Select(host => lab.ExecCheckedAsync(host.Name, ["rm", "-rf", .. paths])));

    private static string[] PowerShell(string script) =>
    [
        "env", "-C", "/opt/gate", $"PSModulePath={Modules}", "/opt/gate/powershell/pwsh", "-NoProfile", "-Command",
        $"$ErrorActionPreference = 'Stop'; Import-Module ZabbixDR; {script}",
    ];

    private async Task InstallManagementAsync()
    {
        await InstallPackageAsync(Management);
        await CopyAsync(Management, lab.OperatorFolder, "/etc/zabbixdr");
        await lab.ExecCheckedAsync(
            Management, "sh", "-c", "rm -rf /etc/zabbixdr/etcd-snapshots/* /etc/zabbixdr/zabbix-config/*");
        await File.AppendAllTextAsync(lab.HostFile(Management, "/etc/zabbixdr/zabbixdr.yaml"), Settings);
    }

    private async Task InstallAgentAsync()
    {
        const string User = WatcherRights.User;
        await InstallPackageAsync(Agent);
        await CopyAsync(Agent, Path.Combine(AppContext.BaseDirectory, "Pester"), $"{Modules}/Pester");
        await lab.ExecCheckedAsync(Agent, "mkdir", Home);
        foreach (var name in new[] { "id_ed25519", "known_hosts", "etcd" })
        {
            await CopyAsync(Agent, Path.Combine(lab.OperatorFolder, name), $"{Home}/{name}");
        }

        await lab.ExecCheckedAsync(lab.Plan.FirstMember.Name, "sh", "-ec", AddReader);
        await lab.ExecCheckedAsync(Agent, "sh", "-ec", $"cd {Home}; rm etcd/root.*; umask 077; echo reads >reader");
        var topology = (await File.ReadAllTextAsync(lab.TopologyFile))
            .Replace("user: root", "user: monitor", StringComparison.Ordinal)
            .Replace("etcd-root-password", "reader", StringComparison.Ordinal)
            .Replace("user: zabbixdr", $"user: {User}", StringComparison.Ordinal)
            .Replace("\npostgres:", $"\npostgres:\n  monitorUser: {User}", StringComparison.Ordinal);
        await File.WriteAllTextAsync(lab.HostFile(Agent, AgentTopology), topology + Settings);
        await lab.ExecCheckedAsync(Agent, "sh", "-ec", $"chmod -R a+rX {Modules}; chown -R {User}: {Home}");
    }

    private async Task InstallPackageAsync(string host)
    {
        await lab.ExecCheckedAsync(host, "install", "-d", "/opt/gate", Modules);
        await CopyAsync(host, PowerShellFolder, "/opt/gate/powershell");
        var packages = Path.Combine(ModuleSession.RepositoryRoot, "out", "package");
        ZipFile.ExtractToDirectory(Directory.GetFiles(packages, "*.zip").Single(), lab.HostFile(host, Modules));
    }

    private Task<CommandOutcome> CopyAsync(string host, string from, string to) =>
        new ExternalCommand("cp", "-a", from, lab.HostFile(host, to)) { Limit = s_limit }.RunCheckedAsync();
}

/// <summary>A test case of the gate's report.</summary>
internal sealed record GateCase(string Name, string Status, string Message);
