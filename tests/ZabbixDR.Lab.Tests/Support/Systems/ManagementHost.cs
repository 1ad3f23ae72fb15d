namespace ZabbixDR.Lab.Tests;

/// <summary>A host of the lab with PowerShell, the module and the operator's files, for scheduled jobs.</summary>
internal sealed class ManagementHost(TwoSiteLab lab)
{
    public const string Name = "zbx-siteB";

    private static readonly TimeSpan s_patience = TimeSpan.FromMinutes(3);

    private static string PowerShellFolder =>
        Path.GetDirectoryName(Path.GetDirectoryName(PowerShellFactAttribute.Program!.FullName))!;

    public async Task SetUpAsync()
    {
        await CopyAsync(PowerShellFolder, "/opt/powershell");
        await CopyAsync(Path.GetDirectoryName(ModuleSession.Manifest)!, "/opt/ZabbixDR");
        await CopyAsync(lab.OperatorFolder, "/etc/zabbixdr");
        await lab.ExecCheckedAsync(Name, "sh", "-c", "rm -f /etc/zabbixdr/etcd-snapshots/*"); // of other tests
    }

    public Task RemoveAsync() => lab.ExecAsync(
        Name, "rm", "-rf", "/opt/powershell", "/opt/ZabbixDR", "/etc/zabbixdr", "/root/.local/state/zabbixdr");

    /// <summary>Gives it the lab's topology with further sections.</summary>
    public async Task AddToTopologyAsync(string sections) => await File.WriteAllTextAsync(
        lab.HostFile(Name, "/etc/zabbixdr/zabbixdr.yaml"),
        $"{await File.ReadAllTextAsync(lab.TopologyFile)}\n{sections}\n");

    /// <summary>Runs a command in its PowerShell, connected.</summary>
    public async Task<string> RunAsync(string command) => (await lab.ExecCheckedAsync(
        Name,
        [
            "/opt/powershell" + PowerShellFactAttribute.Program!.FullName[PowerShellFolder.Length..],
            "-NoProfile", "-Command",
            "$ErrorActionPreference = 'Stop'; Import-Module /opt/ZabbixDR/ZabbixDR.psd1; "
                + $"$null = Connect-DrDeployment /etc/zabbixdr/zabbixdr.yaml; {command}",
        ],
        s_patience)).Output;

    private async Task CopyAsync(string from, string to) =>
        (await new ExternalCommand("cp", "-a", from, lab.HostFile(Name, to)) { Limit = s_patience }
            .RunAsync(CancellationToken.None)).OrThrow("cp");
}
