using ZabbixDR.Engine.Checks;
using ZabbixDR.Engine.Checks.Readiness.Cluster;

namespace ZabbixDR.Engine.Tests.Checks.Readiness;

public sealed class LogLanguageTests
{
    [Theory]
    [InlineData("C.UTF-8", false, CheckStatus.Pass)]
    [InlineData("en_GB.UTF-8", false, CheckStatus.Pass)]
    [InlineData("", false, CheckStatus.Pass)]
    [InlineData("", true, CheckStatus.Warn)]
    [InlineData("de_DE.UTF-8", false, CheckStatus.Warn)]
    public void Another_language_is_a_warning(string locale, bool isTranslated, CheckStatus expected) => Assert.Equal(
        expected,
        new LogLanguage(LayoutAdvice.Cluster)
            .Evaluate(new("a", "A", "local", null, []), (locale, isTranslated), new()).Status);
}
