using ZabbixDR.Engine.Configuration.Addresses;

namespace ZabbixDR.Engine.Tests.Configuration.Addresses;

public sealed class HbaRuleTests
{
    [Theory]
    [InlineData("10.0.0.5/24", "10.0.0.9", true)]
    [InlineData("10.0.0.5 255.255.255.248", "10.0.0.8", false)]
    [InlineData("10.0.0.0/24", "::ffff:10.0.0.9", false)]
    [InlineData("fd00::5/64", "fd00::9", true)]
    [InlineData("::/0", "10.0.0.9", false)]
    public void A_rule_has_the_addresses_of_its_network_and_family(string source, string address, bool has) =>
        Assert.Equal(has, HbaRule.In($"host all all {source} md5")!.Contains(address));
}
