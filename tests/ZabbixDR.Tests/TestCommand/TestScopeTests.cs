using ZabbixDR.Lab;

namespace ZabbixDR.Tests.TestCommand;

public sealed class TestScopeTests
{
    [Theory]
    [InlineData(false, false, true)]
    [InlineData(true, false, false)]
    [InlineData(false, true, false)]
    [InlineData(true, true, false)]
    public void Exactly_one_of_the_two_commands_runs_a_unit_test(bool isSlow, bool needsRoot, bool isQuick)
    {
        var method = new TestMethod("Space.Class.Test") { IsSlow = isSlow, NeedsRoot = needsRoot };

        Assert.Equal(isQuick, TestScope.Quick.WhyLeftOut(method) is null);
        Assert.Equal(!isQuick, TestScope.Rest.WhyLeftOut(method) is null);
        Assert.Null(TestScope.Whole.WhyLeftOut(method));
    }
}
