using ZabbixDR.Engine.Postgres;

namespace ZabbixDR.Engine.Tests.Postgres;

public sealed class StandbyNamesTests
{
    [Theory]
    [InlineData("", "", true)]
    [InlineData("*", "", false)]
    [InlineData("*", "c", true)]
    [InlineData("b", "c", false)]
    [InlineData("b, C", "c", true)]
    [InlineData("\"pg-siteB\"", "pg-siteb", true)]
    [InlineData("\"a, \"\"b\"\"\"", "a", false)]
    [InlineData("\"a, \"\"b\"\"\"", "a, \"b\"", true)]
    [InlineData("2 (b, c)", "c", false)]
    [InlineData("FIRST 2(b,c,d)", "c;d", true)]
    [InlineData("any 2 (*)", "c", false)]
    [InlineData("ANY 1 (b, \"c\")", "c", true)]
    public void Commits_continue_only_with_enough_of_the_named_standbys(string setting, string standbys, bool goOn) =>
        Assert.Equal(
            goOn, StandbyNames.Parse(setting).AreMetBy(standbys.Split(';', StringSplitOptions.RemoveEmptyEntries)));
}
