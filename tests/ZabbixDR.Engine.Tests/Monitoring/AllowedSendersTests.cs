using System.Text.Json.Nodes;
using ZabbixDR.Engine.Files;
using ZabbixDR.Engine.Monitoring;

namespace ZabbixDR.Engine.Tests.Monitoring;

public sealed class AllowedSendersTests
{
    [Fact]
    public void The_template_accepts_results_only_from_the_server_itself() => Assert.Matches(
        @"macro: '\{\$ZABBIXDR.SENDERS\}'\s+value: '127.0.0.1,::1'",
        EmbeddedText.Read("zabbixdr-template.yaml", typeof(InstallMonitoring)));

    [Theory]
    [InlineData("10.1.0.31", "usermacro.update")]
    [InlineData("10.1.0.0/24", null)]
    public void A_later_installation_corrects_its_own_value_and_keeps_an_edited_one(string present, string? expected)
    {
        var (method, macro) = AllowedSenders.Change("1", null, "10.1.0.31")!.Value;
        macro["value"] = present;

        var change = AllowedSenders.Change("1", new JsonArray(macro), "10.2.0.32");

        Assert.Equal(("usermacro.create", expected), (method, change?.Method));
    }
}
