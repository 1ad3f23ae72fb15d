using ZabbixDR.Engine.Checks;
using ZabbixDR.Engine.Nodes;
using ZabbixDR.Engine.Tests.Nodes;

namespace ZabbixDR.Engine.Tests.Checks;

public sealed class NodeReadinessTests
{
    [Fact]
    public async Task An_error_of_the_module_is_the_result_of_its_check_and_is_not_blamed_on_the_node()
    {
        var check = await AskAsync(new ArgumentException("Key: python3"));

        Assert.Equal((CheckStatus.Error, "db"), (check.Status, check.Node));
        Assert.Contains("internal error occurred (ArgumentException: Key: python3)", check.Finding);
        Assert.StartsWith("This is a bug in ZabbixDR", check.Remediation, StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_answer_that_cannot_be_parsed_is_a_finding_about_the_node()
    {
        var check = await AskAsync(new FormatException("not a number"));

        Assert.Contains("does not have the expected form (not a number)", check.Finding);
    }

    private static Task<DrCheck> AskAsync(Exception error) => NodeReadiness.AskAsync(
        new CheckContext(null!, new CheckThresholds(), CancellationToken.None),
        new FailingCheck(error),
        new TextNode(new DrTopologyNode("db", "A", "local", null, [NodeRole.Postgres])),
        CancellationToken.None);

    private sealed class FailingCheck(Exception error) : NodeCheck
    {
        public override string Id => "node.test";

        public override string Title => "";

        public override string Tries => "";

        public override Task<DrCheck> AskAsync(CheckContext context, INode node, CancellationToken cancellation) =>
            Task.FromException<DrCheck>(error);
    }
}
