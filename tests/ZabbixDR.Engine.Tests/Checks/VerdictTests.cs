using ZabbixDR.Engine.Checks;

namespace ZabbixDR.Engine.Tests.Checks;

public sealed class VerdictTests
{
    [Fact]
    public void The_advice_of_a_failure_is_the_remediation_and_not_a_part_of_the_finding_too()
    {
        var failure = DrException.Of(
            DrErrorKind.Timeout, "pg-siteA", "Asking Patroni", "there was no answer", "Check that Patroni runs.");

        var check = Verdict.Unknown(failure);

        Assert.Equal("Asking Patroni on pg-siteA failed: there was no answer", check.Finding);
        Assert.Equal("Check that Patroni runs.", check.Remediation);
    }

    [Theory]
    [InlineData(-1, CheckStatus.Pass, "0 s")]
    [InlineData(-300, CheckStatus.Fail, "5 h in the future")]
    public void A_time_in_the_future_fails_unless_a_small_difference_of_clocks_explains_it(
        int minutes, CheckStatus status, string actual)
    {
        var check = Verdict.OfAge(null, "the snapshot", TimeSpan.FromMinutes(minutes), TimeSpan.FromHours(30), "Save.");

        Assert.Equal((status, actual), (check.Status, check.Actual));
    }
}
