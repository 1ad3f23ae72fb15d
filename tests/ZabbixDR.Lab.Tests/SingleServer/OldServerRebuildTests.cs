using System.Text.Json.Nodes;
using ZabbixDR.Engine.Tests.Evidence;

namespace ZabbixDR.Lab.Tests;

/// <summary>
/// The module runs as root on the old server, and is lost with it. The operator has kept the key and the runbook, and
/// does only what the module prints.
/// </summary>
[Collection(LabTestGroup.Name)]
[Trait(TestRun.GenerationTrait, "single-old")]
[Trait("Category", "Extended")]
[Trait(TestMethod.MinutesTrait, "5")]
public sealed class OldServerRebuildTests(LabFixture fixture, ITestOutputHelper output) : IAsyncLifetime
{
    private const string Repository = "/mnt/backup/pgbackrest";
    private const string KeyFile = "/root/dr/secrets/configuration.key";
    private const string DefaultSite = "/etc/nginx/sites-enabled/default";
    private const string ListWorkFolders = "find / -xdev -type d -name '.zabbixdr-*' -prune";
    private const string PythonFolder = "zabbix:/opt/monitoring/venv";

    private static readonly TimeSpan s_limit = TimeSpan.FromMinutes(20);

    // The server has no checksums and sends its results nowhere. The module cannot know that the lab's storage outlives
    // the host.
    private static readonly string[] s_warnings =
    [
        "Warn backup.checksums", "Warn configuration.key-location", "Warn configuration.location",
        "Warn monitoring.receiver", "Warn repository.location",
    ];

    private readonly OldServerServices _services = new(fixture.Lab);
    private OperatorShell _shell = null!;

    private TwoSiteLab Lab => fixture.Lab;

    private string Host => Lab.Plan.FirstServer.Name;

    public async ValueTask InitializeAsync()
    {
        var layout = new ServerLayout(Lab.Plan.Generation) { IsModuleOnHost = true };
        await layout.BuildAsync(Lab, ModuleSession.Manifest, default);
        await Lab.WaitHealthyAsync();
        await OpenShellAsync();
    }

    public async ValueTask DisposeAsync()
    {
        await (_shell?.DisposeAsync() ?? default);
        await Lab.ResetAsync();
    }

    [Fact]
    public async Task A_host_with_only_the_printed_packages_does_everything_that_the_old_one_did()
    {
        // Zabbix keeps its offset in the traps' log. It begins a new log from the start only if that is shorter.
        await _services.SendTrapAsync();
        await ProtectAsync();
        await _services.RequireAllAsync();
        var key = await ShellAsync($"cat {KeyFile}");
        var runbook = await ShellAsync("cat /root/runbook/README.md");
        var before = await HostInventory.ReadAsync(Lab, Host);
        var data = await _services.DescribeDataAsync();
        await FaultScript.OfData(Lab).ArchiveWalAsync(Host);

        await _shell.DisposeAsync();
        await Lab.ReplaceAsync(Host);
        await PrepareNewHostAsync(runbook, key);
        var runs = await ListAsync("Restore-DrCluster -WarningVariable global:warned");

        Assert.All(runs, run => Assert.Equal("Succeeded", $"{run["Status"]}"));
        var warned = await TypeAsync("@($global:warned.Message) + $global:result.ToDo");
        Assert.Contains($"the removal of {DefaultSite}", warned, StringComparison.Ordinal);
        Assert.Equal("", await ShellAsync(ListWorkFolders));
        Assert.Equal(data, await _services.DescribeDataAsync());
        await RequireUnsupportedItemNamedAsync();
        await _services.RequireAllAsync();
        var others = Assert.Single(await ListAsync($"(Get-DrRun {runs[^1]["Id"]}).OtherFiles"));
        string[] kept = [DefaultSite, .. Texts(others["HostPaths"])];
        await RequireSameFilesAsync(before, [.. kept, .. Texts(others["Paths"])]);

        await TypeAsync($"{others["Command"]}");
        await DeleteWorkFoldersAsync();
        await RequireSameFilesAsync(before, kept);
        await RequireJobsAsync();
        await RequireReadyAsync();

        await _shell.DisposeAsync();
        await Lab.KillAsync(Host);
        await Lab.StartAsync(Host);
        await Lab.WaitHealthyAsync();
        await _services.RequireAllAsync();
    }

    // The Python environment is too large to be archived unasked, so readiness must name it before the loss.
    private async Task ProtectAsync()
    {
        await TypeAsync("New-DrTopology zabbixdr.yaml -FromNode local; Connect-DrDeployment zabbixdr.yaml");
        var summary = await TypeAsync($"Initialize-DrDeployment {Repository} -RepositorySite external");

        Assert.Contains($"\"{PythonFolder}\"", summary, StringComparison.Ordinal);
        await ShellAsync($"sed -i '/^configuration:/a\\  include: [\"{PythonFolder}\"]\\n"
            + "  exclude: [\"zabbix:/opt/powershell\"]' /root/dr/zabbixdr.yaml");
        await TypeAsync("Connect-DrDeployment zabbixdr.yaml; Backup-DrConfiguration; Export-DrRunbook /root/runbook");
        await RequireReadyAsync();
    }

    private async Task PrepareNewHostAsync(string runbook, string key)
    {
        output.WriteLine(runbook);
        Assert.Equal("", await ShellAsync("dpkg-query --show | grep -E 'postgres|zabbix|nginx|php|cron' || true"));
        Assert.All(["mount /data", "mount /pgwal"], need => Assert.Contains(need, runbook, StringComparison.Ordinal));
        await new OldServerSetup(Lab, default).AddDisksAsync();
        var block = Assert.Single(PrintedBlock.In(runbook), block => block.Note == "only a new host");
        var command = string.Join('\n', block.Commands.Select(line => line.Text));
        await ShellAsync(command);

        await ShellAsync($"umask 077; echo '{key}' >/root/kept.key");
        await OpenShellAsync();
        var host = Assert.Single(
            await ListAsync($"(Restore-DrManagementHost . local {Repository} -Key file:/root/kept.key).NewHosts"));
        Assert.Equal(command, $"{host["Command"]}");
        Assert.Equal(key, await ShellAsync($"cat {KeyFile}"));
        await ShellAsync($"ln -sf /usr/share/zoneinfo/{host["TimeZone"]} /etc/localtime");
        await TypeAsync("Connect-DrDeployment zabbixdr.yaml");
    }

    // The find of one external script fails at a folder that only root can open. Readiness must name that item.
    private async Task RequireUnsupportedItemNamedAsync()
    {
        const string Closed = "/etc/zabbix/zabbix_agentd.conf.d/closed";
        await ShellAsync($"mkdir -m 700 {Closed}");
        await Wait.UntilAsync(
            "readiness to name the item",
            TimeSpan.FromMinutes(2),
            async _ =>
            {
                var finding = await TypeAsync("(Test-DrReadiness zabbix.items).Finding");
                return finding.Contains("(1): services: queue-length.sh", StringComparison.Ordinal) ? null : finding;
            },
            default);
        await ShellAsync($"rmdir {Closed}");
    }

    // The lab's volumes are bind mounts, so the list has their folders twice.
    private Task<string> DeleteWorkFoldersAsync() => ShellAsync($"{ListWorkFolders} | xargs -rd '\\n' rm -rf");

    private async Task RequireSameFilesAsync(HostInventory before, IEnumerable<string> named)
    {
        var now = await HostInventory.ReadAsync(Lab, Host);
        var unexplained = before.Differences(now).Except(named)
            .Select(path => $"{path}: {before[path] ?? "missing"} -> {now[path] ?? "missing"}").ToList();
        Assert.True(unexplained.Count == 0, string.Join('\n', unexplained.Prepend("These files differ:")));
    }

    private async Task RequireJobsAsync()
    {
        var jobs = await ListAsync("Get-DrSchedule");
        Assert.NotEmpty(jobs);
        Assert.All(jobs, job => Assert.Equal("Installed", $"{job["State"]}"));
        var results = await ListAsync("Start-DrSchedule -Job DiffBackup, Configuration, RestoreDrill");
        Assert.Equal(["Succeeded", "Succeeded", "Succeeded"], results.Select(job => $"{job["LastResult"]}"));
    }

    private async Task RequireReadyAsync()
    {
        var findings = await ListAsync("(Test-DrReadiness -Summary).Findings");
        Assert.Equal(s_warnings, findings.Select(check => $"{check["Status"]} {check["Id"]}").Order());
        var scenario = Assert.Single(await ListAsync("Get-DrScenario"));
        Assert.True((bool)scenario["IsHealthy"]!);
    }

    private async Task OpenShellAsync()
    {
        _shell = await OperatorShell.OpenOnHostAsync(Lab, topology: null, default);
        _shell.Limit = s_limit;
    }

    private async Task<JsonNode[]> ListAsync(string command)
    {
        await TypeAsync($"($global:result = @({command}))");
        return await _shell.ListAsync("$global:result");
    }

    // The test's output has the commands and their results.
    private async Task<string> TypeAsync(string command)
    {
        var outcome = await _shell.TypeAsync($"$WarningPreference = 'Continue'; & {{ {command} }} 3>&1");
        output.WriteLine($"PS> {command}\n{outcome.Output}");
        return outcome.OrThrow().Output;
    }

    private async Task<string> ShellAsync(string line) =>
        (await Lab.ExecCheckedAsync(Host, ["sh", "-ec", line], s_limit)).Output.Trim();

    private static IEnumerable<string> Texts(JsonNode? list) => list!.AsArray().Select(item => $"{item}");
}
