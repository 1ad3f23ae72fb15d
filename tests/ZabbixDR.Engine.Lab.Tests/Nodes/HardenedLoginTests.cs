using ZabbixDR.Engine.Nodes;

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
}
