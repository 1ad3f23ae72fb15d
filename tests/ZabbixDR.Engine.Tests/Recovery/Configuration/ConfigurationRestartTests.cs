using ZabbixDR.Engine.Observation;
using ZabbixDR.Engine.Recovery.Configuration;
using ZabbixDR.Engine.Recovery.Steps.Configuration;
using ZabbixDR.Engine.Runs.Plans;
using static ZabbixDR.Engine.Tests.Observation.SampleDeployment;
using static ZabbixDR.Engine.Tests.Recovery.SamplePlanning;

namespace ZabbixDR.Engine.Tests.Recovery.Configuration;

public sealed class ConfigurationRestartTests
{
    [Fact]
    public void Patroni_is_restarted_on_the_standby_only() =>
        Assert.Equal(B, Assert.Single(Draft(Healthy, restart: true).Steps.OfType<RestartService>()).Node);

    [Fact]
    public void A_restart_is_refused_with_a_second_etcd_cluster_or_without_any_Patroni()
    {
        Assert.Equal("EtcdSplit", Refusal(() => Draft(TwoEtcdClusters, restart: true)));
        Assert.Equal("PatroniSilent", Refusal(() => Draft(Healthy with { Stopped = [A, B] }, restart: true)));
    }

    [Fact]
    public void Files_alone_need_no_part_of_the_state() => Assert.Equal(
        "PrepareFiles PutFilesInPlace",
        Draft(SamplePlanning.Only(TwoEtcdClusters, StateParts.None), restart: false).Outline());

    [Theory]
    [InlineData(true, "PrepareFiles PutFilesInPlace ApplySystemSettings")]
    [InlineData(false, "PrepareFiles PutFilesInPlace")]
    public void Kernel_settings_are_applied_on_request_and_a_firewall_is_left_to_the_user(bool restart, string outline)
    {
        var node = Files(A) with
        {
            Folders = [new("/etc", "/etc", ["/etc/sysctl.conf", "/etc/nftables.conf"])],
            Services = [new ServiceToRestart("nftables.service", ServiceKind.Other)],
        };
        var request = new ConfigurationRestoreRequest(new Dictionary<string, string>(), [], restart);

        var draft = ConfigurationRestorePlan.Draft(Session, Healthy, ([], [node]), request, Run);

        Assert.Equal(outline, draft.Outline());
        var put = draft.Steps.OfType<PutFilesInPlace>().Single();
        Assert.Equal((!restart, "nftables.service"), (put.LeavesSettings, put.LeftToRestart.Single()));
    }

    internal static PlanDraft Draft(DeploymentState state, bool restart)
    {
        var request = new ConfigurationRestoreRequest(new Dictionary<string, string>(), [], restart);
        return ConfigurationRestorePlan.Draft(Session, state, ([], [Files(A), Files(B)]), request, Run);
    }

    private static NodeToRestore Files(string node) => new(
        Node(node),
        new ArchiveToRestore("/archive.tar.gz", "00"),
        [new("/etc/patroni", "/etc/patroni", ["/etc/patroni/config.yml"])],
        0,
        [new ServiceToRestart("patroni.service", ServiceKind.Patroni)]);
}
