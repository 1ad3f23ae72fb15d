using ZabbixDR.Engine.Observation;
using ZabbixDR.Engine.Patroni;
using ZabbixDR.Engine.Status;
using ZabbixDR.Engine.Tests.Observation;
using static ZabbixDR.Engine.Tests.Observation.SampleDeployment;

namespace ZabbixDR.Engine.Tests.Status;

/// <summary>Patroni answers from its cache, as if nothing had happened to etcd's data.</summary>
public sealed class LostEtcdDataTests
{
    private const string Refusal = "etcd answers the user patroni: etcdserver: permission denied";

    [Fact]
    public void A_login_that_etcd_refuses_for_every_server_leads_to_a_restore()
    {
        var scenario = JudgeScenario.Of(Refusing(A, B));

        Assert.Equal((Refusal, "Restore-EtcdSnapshot -Fresh"), (scenario.Cause, scenario.Next));
        Assert.False(scenario.IsHealthy);
    }

    [Fact]
    public void A_wrong_password_on_one_server_is_no_reason_to_restore_etcd() =>
        Assert.Null(LostEtcdData.LoginRefused(new(Refusing(B))));

    [Fact]
    public void A_missing_key_is_found_without_a_login_as_Patroni()
    {
        var state = new SampleDeployment().Where(all => all with
        {
            Etcd = [.. all.Etcd.Select(one => one with { Keys = new(new DcsKeys { Leader = A }) })],
        });

        Assert.Equal("etcd lacks Patroni's key initialize", JudgeScenario.Of(state).Title);
    }

    private static DeploymentState Refusing(params string[] servers)
    {
        return new SampleDeployment().Where(all => all with { Servers = [.. all.Servers.Select(Tried)] });

        ServerReading Tried(ServerReading one) =>
            one with { Settings = new(new() { EtcdRefusal = servers.Contains(one.Name) ? Refusal : null }) };
    }
}
