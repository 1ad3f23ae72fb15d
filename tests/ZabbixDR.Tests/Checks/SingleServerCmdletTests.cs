using ZabbixDR.Tests.Architecture;
using ZabbixDR.Tests.Hosting;

namespace ZabbixDR.Tests.Checks;

/// <summary>Each cmdlet either works with a single server, or says in one sentence that it needs a cluster.</summary>
public sealed class SingleServerCmdletTests : IDisposable
{
    private static readonly string[] s_needCluster =
    [
        "Add-EtcdMember a", "Get-EtcdMember", "Get-EtcdSnapshot", "Get-PatroniCluster", "Get-PatroniConfiguration",
        "Get-PatroniMember", "Get-PgReplicationStatus", "Invoke-DrDrill", "Invoke-DrFailover A",
        "Invoke-DrSwitchback A", "Invoke-PatroniSwitchover", "Remove-EtcdMember a", "Remove-EtcdSnapshot -KeepLast 1",
        "Repair-EtcdQuorum", "Reset-PatroniMember a", "Restart-PatroniMember a",
        "Restore-EtcdSnapshot -Fresh", "Resume-PatroniCluster", "Save-EtcdSnapshot",
        "Set-PatroniConfiguration -Parameter @{ work_mem = '8MB' }", "Suspend-PatroniCluster", "Test-DrSurvival",
        "Test-EtcdEndpoint", "Test-EtcdSnapshot a.db -Node db",
    ];

    private static readonly string[] s_work =
    [
        "Approve-DrPlan", "Backup-DrConfiguration", "Compare-DrConfiguration", "Connect-DrDeployment",
        "Debug-DrDeployment", "Disconnect-DrDeployment", "Dismount-PgBackRestRepository", "Enable-PgWalArchiving",
        "Export-DrMetric", "Export-DrReport", "Export-DrRunbook", "Find-PgRecoveryTarget", "Get-DrConfigurationBackup",
        "Get-DrConfigurationPath", "Get-DrLock", "Get-DrNode", "Get-DrRecoveryObjective", "Get-DrRun", "Get-DrScenario",
        "Get-DrSchedule", "Get-DrStatus", "Get-DrTopology", "Get-PgArchiverStatus", "Get-PgBackRestBackup",
        "Get-PgKeptData", "Get-PgRecoveryWindow", "Get-ZabbixHaNode", "Initialize-DrDeployment",
        "Initialize-PgBackRestStanza", "Install-DrMonitoring", "Install-DrSchedule", "Install-PgBackRestConfiguration",
        "Invoke-DrPlan", "Invoke-PgBackRestBackup", "Invoke-PgRestoreDrill", "Mount-PgBackRestRepository", "New-DrPlan",
        "New-DrSudoRule", "New-DrTopology", "New-PgRestorePoint", "Protect-PgBackRestBackup", "Publish-DrReadiness",
        "Remove-DrConfigurationBackup", "Remove-DrLock", "Remove-PgBackRestBackup", "Remove-PgForeignTimeline",
        "Remove-PgKeptData", "Restore-DrCluster", "Restore-DrConfiguration", "Restore-DrManagementHost",
        "Restore-DrSite", "Restore-PgPointInTime", "Restore-PgTable", "Restore-ZabbixHistory", "Restore-ZabbixHost",
        "Resume-DrRun", "Send-DrMetric", "Start-DrSchedule", "Stop-DrRun", "Test-DrConfigurationBackup", "Test-DrNode",
        "Test-DrReadiness", "Test-DrTopology", "Test-PgBackRestConfiguration", "Test-PgBackRestRepository",
        "Test-PgBackRestStanza", "Test-PgRecoveryTarget", "Test-ZabbixFrontend", "Unblock-DrService", "Undo-DrRun",
        "Undo-ZabbixChange", "Uninstall-DrSchedule", "Unprotect-PgBackRestBackup",
    ];

    private readonly string _folder = Directory.CreateTempSubdirectory("zabbixdr-single").FullName;

    public static TheoryData<string> Refused =>
        new([.. s_needCluster, "New-DrPlan { Restore-EtcdSnapshot -Fresh }", "New-DrPlan { Repair-EtcdQuorum }"]);

    [Fact]
    public void Each_cmdlet_is_in_exactly_one_list() => Assert.Equal(
        Staged.Exported.Select(cmdlet => cmdlet.Name).Order(StringComparer.Ordinal),
        s_needCluster.Select(call => call.Split(' ')[0]).Concat(s_work).Order(StringComparer.Ordinal));

    [Theory]
    [MemberData(nameof(Refused))]
    public void A_cmdlet_that_needs_a_cluster_says_only_that(string call)
    {
        using var session = Open();

        var run = session.Run(call);

        Assert.StartsWith("ClusterRequired,", run.SingleError.FullyQualifiedErrorId, StringComparison.Ordinal);
        Assert.Equal(
            "This command needs a cluster, but one is a single PostgreSQL server.", run.SingleError.Exception.Message);
        Assert.Empty(run.Output);
        Assert.Empty(run.Warnings);
    }

    [Fact]
    public void A_stopped_server_is_not_mistaken_for_a_missing_cluster()
    {
        using var session = Open();

        var error = session.Run("Get-ZabbixHaNode").SingleError;

        Assert.DoesNotContain("needs a cluster", error.Exception.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void No_view_shows_a_site()
    {
        using var session = Open();

        session.Run("(Get-DrTopology), (Get-DrNode), (Connect-DrDeployment (Get-DrTopology).Path) | Out-Host")
            .Require();

        var shown = string.Concat(session.Shown);
        Assert.Contains("Roles", shown, StringComparison.Ordinal);
        Assert.DoesNotContain("Site", shown, StringComparison.Ordinal);
    }

    [Fact]
    public void A_check_of_a_cluster_cannot_be_chosen()
    {
        using var session = Open();

        var error = session.Run("Test-DrReadiness cluster.standby").SingleError;

        Assert.Contains("does not apply to this layout", error.Exception.Message, StringComparison.Ordinal);
    }

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    private ModuleSession Open()
    {
        var path = Path.Combine(_folder, "zabbixdr.yaml");
        File.WriteAllText(
            path,
            $$"""
            version: 1
            name: one
            access: { user: nobody, identityFile: none, becomeMethod: none }
            nodes: { db: { address: local, roles: [postgres] } }
            postgres: { version: 17, unit: zabbixdr-test.service, socketDirectory: {{_folder}} }
            """);
        return ModuleSession.Open(path);
    }
}
