using ZabbixDR.Engine.Topology;

namespace ZabbixDR.Engine.Tests.Topology;

/// <summary>What people type into a topology file.</summary>
public sealed class TypingTests
{
    private const string Text = """
        version: 1
        name: here
        access: { user: nobody }
        objectives: { site-loss: { rpo: 1d6h, rto: '24:00:00' } }
        sites: { A: {} }
        nodes:
          one:
            site: A
            address: one.invalid
            roles: [scratch]
        """;

    [Fact]
    public void Durations_are_those_of_parameters_also_with_the_line_ends_of_Windows()
    {
        var objective = TopologyReader.Parse("/x.yaml", Text.ReplaceLineEndings("\r\n")).Require().Objectives.Single();

        Assert.Equal((TimeSpan.FromHours(30), TimeSpan.FromHours(24)), (objective.Rpo, objective.Rto));
    }

    [Theory]
    [InlineData("    site:", "\tsite:", ":8:1: error: This is not valid YAML: this line is indented with a tab")]
    [InlineData("    address:", "  \taddress:", ":9:3: error")]
    [InlineData("site: A", "site:\u00A0A", ":8:10: error: This is not valid YAML: this is a no-break space")]
    [InlineData("name: here", "name:\u00A0here", ":2:6: error: This is not valid YAML: this is a no-break space")]
    [InlineData("roles: [", "roles:\u00A0[", ":10:11: error: This is not valid YAML: this is a no-break space")]
    [InlineData("    address:", "\u00A0   address:", ":9:1: error: This is not valid YAML: this is a no-break space")]
    [InlineData(
        "version: 1", "```yaml\nversion: 1", ":1:1: error: This is not valid YAML: ``` is a Markdown code fence")]
    [InlineData("name: here", "name: @here", "cannot begin with '@'")]
    [InlineData("name: here", "name: *:30", ":2:7: error: This is not valid YAML: *:30 names no anchor")]
    [InlineData("1d6h", "1M", "M can mean minutes or months")]
    [InlineData("A: {}", "A: {}, New York: {}", "Try New_York.")]
    public void A_mistake_is_reported_with_its_place_and_cause(string right, string wrong, string said)
    {
        var read = TopologyReader.Parse("/x.yaml", Text.Replace(right, wrong, StringComparison.Ordinal));

        Assert.Contains(said, Assert.Throws<DrException>(read.Require).Message, StringComparison.Ordinal);
    }
}
