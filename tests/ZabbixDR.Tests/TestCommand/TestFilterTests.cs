using ZabbixDR.Lab;
using ZabbixDR.Tests.Hosting;

namespace ZabbixDR.Tests.TestCommand;

public sealed class TestFilterTests
{
    private const string Source = "namespace Suite.Checks;\npublic sealed class AgeTests\n{\n"
        + "    [Fact]\n    internal async Task An_old_set_fails() => await Snapshot();\n}";

    [Theory]
    [InlineData("AgeTests", true)]
    [InlineData("FullyQualifiedName~checks.age", true)]
    [InlineData("FullyQualifiedName=Suite.Checks.AgeTests.An_old_set_fails", true)]
    [InlineData("Snapshot", false)]
    [InlineData("Snapshot | AgeTests", true)]
    [InlineData("Snapshot&Category=Extended", false)]
    [InlineData("(Snapshot|AgeTests)&old_set", true)]
    [InlineData("FullyQualifiedName!~AgeTests", true)]
    [InlineData("DisplayName~pg-siteA", true)]
    public void A_suite_is_left_out_only_if_it_declares_no_such_name(string filter, bool isBuilt) =>
        Assert.Equal(isBuilt, TestFilter.MaySelect(filter, [Source]));

    [Fact]
    public void Each_test_of_this_suite_is_found_in_its_source()
    {
        var all = string.Join('&', TestMethod.In(GetType().Assembly).Select(method => method.Name));
        var sources = TestFilter.SourcesOf($"{ModuleSession.RepositoryRoot}/tests/ZabbixDR.Tests");

        Assert.True(TestFilter.MaySelect(all, sources));
    }
}
