using ZabbixDR.Engine.Checks.Readiness.Recovery;
using ZabbixDR.Engine.Tests.Evidence;

namespace ZabbixDR.Engine.Tests.Checks.Readiness;

public sealed class RecoveryWindowCurrentTests
{
    [Fact]
    public void A_gap_fails_until_a_backup_follows_it_and_is_still_named_then()
    {
        const string Segment = "000000010000000000000007";
        var old = ReportExample.Window(-9, -5) with { Hole = Segment };

        var open = RecoveryWindowCurrent.Evaluate(1, [old]);
        var closed = RecoveryWindowCurrent.Evaluate(1, [old, ReportExample.Window(-4, 0) with { IsCurrent = true }]);

        Assert.Equal((CheckStatus.Fail, CheckStatus.Pass), (open.Status, closed.Status));
        Assert.EndsWith($"after a WAL gap at {Segment}", closed.Finding, StringComparison.Ordinal);
    }
}
