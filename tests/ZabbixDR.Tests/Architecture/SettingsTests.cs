namespace ZabbixDR.Tests.Architecture;

public sealed class SettingsTests
{
    // Discovery has no topology yet. Three others use the platform to ask whether a node answers now.
    [Fact]
    public void One_reader_finds_the_settings_of_a_node()
    {
        string[] parsers =
            ["NodePlatform", "PatroniOnNode", "PgBackRestSources", "ConfigurationReader", "ZabbixServerFile"];
        string[] others = ["EtcdHost", "FindTransactions", "ForeignTimelinePlan"];
        var discovery = Staged.Engine.Types.Where(type => type.Namespace == "ZabbixDR.Engine.Setup");

        var readers = Staged.Engine.Calls
            .Where(call => call.Method.Name is "ReadAsync" or "ReadSourcesAsync")
            .Where(call => parsers.Contains(call.Method.DeclaringType.Name))
            .Select(call => call.Caller).Except([.. parsers, .. others, .. discovery.Select(type => type.Name)]);

        Assert.Equal(["SettingsReader"], readers);
    }
}
