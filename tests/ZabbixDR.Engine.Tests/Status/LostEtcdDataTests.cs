using ZabbixDR.Engine.Nodes.Units;
using ZabbixDR.Engine.Observation;
using ZabbixDR.Engine.Patroni;
using ZabbixDR.Engine.Patroni.Config;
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
        var scenario = ScenarioRules.Of(Refusing(A, B));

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

        Assert.Equal("etcd lacks Patroni's initialize key", ScenarioRules.Of(state).Title);
    }

    [Fact]
    public void A_refusal_leads_to_no_restore_while_the_file_of_another_server_is_unread()
    {
        var state = new SampleDeployment().Where(B, one => one with { Settings = Refusing(B).Server(B).Settings });

        Assert.Equal("Test-DrReadiness patroni.connections", ScenarioRules.Of(state).Next);
    }

    [Theory]
    [InlineData("namespace: /db/", "/db/own")]
    [InlineData("namespace: db", "/db/own")]
    [InlineData("namespace: /", "/own")]
    [InlineData("", "/service/own")]
    public async Task The_login_is_tried_in_the_folder_of_Patronis_own_file(string line, string folder)
    {
        var text = $"scope: own\n{line}\netcd3:\n  username: patroni\n  password: pw\n";
        var unit = new UnitDefinition("postgres", null, [], new Dictionary<string, string>(), []);
        var patroni = await PatroniOnNode.ReadAsync(A, unit, "/p.yml", null, _ => Task.FromResult<string?>(text));

        Assert.Equal(folder, PatroniEtcdLogin.Of(new SampleDeployment().Topology, patroni!)?.Folder);
    }

    private static DeploymentState Refusing(params string[] servers)
    {
        return new SampleDeployment().Where(all => all with { Servers = [.. all.Servers.Select(Tried)] });

        ServerReading Tried(ServerReading one) =>
            one with { Settings = new(new() { EtcdRefusal = servers.Contains(one.Name) ? Refusal : null }) };
    }
}
