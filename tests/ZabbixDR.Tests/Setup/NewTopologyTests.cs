using ZabbixDR.Tests.Hosting;

namespace ZabbixDR.Tests.Setup;

public sealed class NewTopologyTests
{
    [Fact]
    public void A_script_that_does_not_say_where_the_deployment_is_gets_advice_on_what_to_type()
    {
        using var session = ModuleSession.Open();

        var error = session.Run(
            "param($path) New-DrTopology $path", Path.Combine(Path.GetTempPath(), "nothing-here.yaml")).SingleError;

        Assert.StartsWith("TopologySourceUnset,", error.FullyQualifiedErrorId, StringComparison.Ordinal);
        Assert.Contains(
            "New-DrTopology ./zabbixdr.yaml -FromNode 10.1.0.11 -User zabbixdr",
            error.Exception.Message,
            StringComparison.Ordinal);
    }
}
