using ZabbixDR.Engine.Nodes;
using ZabbixDR.Engine.Nodes.Probes;

namespace ZabbixDR.Engine.Lab.Tests.Nodes;

[Collection(EngineLabTestGroup.Name)]
[Trait("Generation", "reference")]
public sealed class HardenedLoginTests(EngineLabFixture fixture)
{
    private const string Host = "pg-siteB";

    [Fact]
    public async Task A_hardened_login_neither_shortens_a_command_nor_hands_it_its_umask()
    {
        await using var nodes = fixture.NewNodes();
        string[] script = ["-c", "sleep 4; umask; grep -c ' /tmp .*noexec' /proc/mounts"];
        var command = new ObservingCommand("sh", script) { TimeLimit = TimeSpan.FromHours(1) };

        var results = await Task.WhenAll(
            nodes.Get(Host).RunAsync(command, default),
            nodes.Get(Host).RunAsync(command with { User = "postgres" }, default));

        Assert.All(results, result => Assert.Equal(["0022", "1"], result.Lines));
    }

    [Fact]
    public async Task A_node_that_hides_its_processes_is_refused_until_the_login_user_may_see_them()
    {
        await using var nodes = fixture.NewNodes();
        try
        {
            await RemountAsync("hidepid=2");
            var hidden = await NodeProbe.LookAsync(nodes.Get(Host), default);
            await RemountAsync("hidepid=2,gid=$(id -g zabbixdr)");

            Assert.Equal(NodeState.Refused, hidden.State);
            Assert.Contains("hidepid", hidden.Reason, StringComparison.Ordinal);
            Assert.Equal(NodeState.Reachable, (await NodeProbe.LookAsync(nodes.Get(Host), default)).State);
        }
        finally
        {
            await RemountAsync("hidepid=0,gid=0");
        }

        Task RemountAsync(string options) =>
            fixture.Lab.ExecCheckedAsync(Host, "sh", "-c", $"mount -o remount,{options} /proc");
    }
}
