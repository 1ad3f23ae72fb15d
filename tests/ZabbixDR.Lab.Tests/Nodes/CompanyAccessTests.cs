namespace ZabbixDR.Lab.Tests;

[Collection(LabTestGroup.Name)]
public sealed class CompanyAccessTests(LabFixture fixture) : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("zabbixdr-access-").FullName;

    private TwoSiteLab Lab => fixture.Lab;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Theory]
    [InlineData("ed25519")]
    [InlineData("rsa")]
    public async Task A_certificate_beside_its_key_is_offered_and_an_expired_one_is_named(string type)
    {
        const string Node = "zbx-siteB";
        const string Keys = "/home/zabbixdr/.ssh/authorized_keys";
        await using var kept = await NodeFileKept.OfAsync(Lab, Keys, Node);
        await KeygenAsync("-t", "ed25519", "-N", "", "-f", "ca");
        await KeygenAsync("-t", type, "-N", "", "-f", "key");
        var authority = await File.ReadAllTextAsync($"{_folder}/ca.pub");
        await File.AppendAllTextAsync(Lab.HostFile(Node, Keys), $"cert-authority {authority}");
        var topology = fixture.TopologyWith("identityFile: id_ed25519", $"identityFile: {_folder}/key");

        await KeygenAsync("-s", "ca", "-I", "test", "-n", "zabbixdr", "key.pub");
        var valid = One<DrNode>($"Get-DrNode {Node}", topology);
        await KeygenAsync("-s", "ca", "-I", "test", "-n", "zabbixdr", "-V", "-2d:-1d", "key.pub");
        var expired = One<DrNode>($"Get-DrNode {Node}", topology);

        Assert.Equal((NodeState.Reachable, null), (valid.State, valid.Reason));
        Assert.Contains($"ssh-keygen -Lf {_folder}/key-cert.pub", expired.Reason);
    }

    [Fact]
    public async Task A_dead_jump_host_is_named_and_the_nodes_behind_it_do_not_count_as_off()
    {
        var leader = Lab.Plan.Host(await Lab.LeaderAsync());
        var behind = Behind(string.Join(' ', Lab.Plan.HostOrSite(leader.Site).Select(host => host.Address)));
        var failover = $"Invoke-DrFailover -To {(leader.Site == "A" ? "B" : "A")} -WhatIf";

        var scenario = One<DrScenario>("Get-DrScenario", behind);
        var status = One<DrStatus>("Get-DrStatus", behind);

        Assert.Equal("The jump host 127.0.0.1 does not answer", scenario.Title);
        Assert.Contains("itself is up", scenario.Cause);
        Assert.True(status.IsPrimaryUnknown);
        Assert.Contains(status.Unread, text => text.StartsWith("the jump host", StringComparison.Ordinal));
        Assert.Contains("jump host", Run(failover, behind).SingleError.Exception.Message);
        Assert.Contains("jump host", Run($"{failover} -Fenced {leader.Site}", behind).SingleError.Exception.Message);
        Assert.Contains("no other node could test it", One<DrScenario>("Get-DrScenario", Behind("10.*")).Cause);
    }

    private string Behind(string hosts)
    {
        File.WriteAllText($"{_folder}/config", $"Host {hosts}\n  ProxyJump 127.0.0.1:9\n");
        var topology = fixture.TopologyWith("access:", $"access:\n  sshConfigFile: {_folder}/config");
        File.WriteAllText(topology, File.ReadAllText(topology).Replace("via: direct", "via: ssh"));
        return topology;
    }

    private Task<CommandOutcome> KeygenAsync(params string[] arguments) =>
        new ExternalCommand(["ssh-keygen", "-q", .. arguments]) { WorkingDirectory = _folder }.RunCheckedAsync();

    private T One<T>(string command, string topology) => Assert.Single(Run(command, topology).Require().As<T>());

    private ScriptRun Run(string command, string topology) =>
        fixture.Session.Run($"param($t) {command} -Topology $t", topology);
}
