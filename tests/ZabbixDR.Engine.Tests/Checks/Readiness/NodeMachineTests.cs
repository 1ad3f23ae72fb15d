using ZabbixDR.Engine.Checks;
using ZabbixDR.Engine.Checks.Readiness.Nodes;
using ZabbixDR.Engine.Tests.Nodes;

namespace ZabbixDR.Engine.Tests.Checks.Readiness;

public sealed class NodeMachineTests
{
    [Fact]
    public async Task A_machine_that_answers_for_two_nodes_fails_for_both()
    {
        var check = new NodeMachine();

        Assert.Equal("another machine answers at its address", await FindingAsync(check, "pg-a", "1f"));
        Assert.Equal("pg-a is the same machine", await FindingAsync(check, "pg-b", null));
    }

    private static async Task<string?> FindingAsync(NodeMachine check, string name, string? machineId)
    {
        var definition = new DrTopologyNode(name, "A", "local", null, [NodeRole.Postgres]) { MachineId = machineId };
        var node = new TextNode(definition, ("/etc/machine-id", "2e\n"));
        var context = new CheckContext(null!, new CheckThresholds(), CancellationToken.None);
        return (await check.AskAsync(context, node, CancellationToken.None)).Finding;
    }
}
