using ZabbixDR.Engine.Checks;
using ZabbixDR.Engine.Checks.Readiness.Nodes;
using ZabbixDR.Engine.Nodes;
using ZabbixDR.Engine.Nodes.Local;
using ZabbixDR.Engine.Nodes.Sudo;
using ZabbixDR.Engine.Tests.Nodes;
using ZabbixDR.Engine.Tests.Recovery;

namespace ZabbixDR.Engine.Tests.Checks.Readiness;

public sealed class NodeProgramsPresentTests
{
    [ProgramFact("python3", "python3")]
    public async Task A_program_that_two_roles_need_is_reported_once()
    {
        var node = new Node(
            new DrTopologyNode("db", "A", "local", null, [NodeRole.Postgres, NodeRole.Etcd]),
            new AccessSettings { BecomeMethod = BecomeMethod.None },
            new LocalTransport("db"),
            BecomePassword.None);
        await using (node)
        {
            var context = new CheckContext(SamplePlanning.Session, new CheckThresholds(), CancellationToken.None);

            var check = await new NodeProgramsPresent(LayoutAdvice.Cluster)
                .AskAsync(context, node, CancellationToken.None);

            Assert.Single(check.Actual!.Split("; "), line => line.StartsWith("Python 3", StringComparison.Ordinal));
        }
    }
}
