using ZabbixDR.Engine.Nodes.Ssh;
using ZabbixDR.Engine.Tests.Time;

namespace ZabbixDR.Engine.Tests.Nodes.Ssh;

public sealed class LoginPenaltyTests
{
    private static readonly DrException s_refusal =
        DrException.Of(DrErrorKind.Authentication, "pg1", "Logging in", "Permission denied", "Check the key.");

    [Fact]
    public async Task After_two_refusals_there_is_one_login_in_five_seconds()
    {
        var time = new TestTime();
        var penalty = new LoginPenalty();
        var logins = new List<int>();

        for (var second = 0; second < 16; second++)
        {
            while (penalty.StandingRefusal is null)
            {
                penalty.Add(s_refusal);
                logins.Add(second);
            }

            Assert.Same(s_refusal, penalty.StandingRefusal);
            await time.PassAsync(TimeSpan.FromSeconds(1));
        }

        Assert.Equal([0, 0, 5, 10, 15], logins);
    }

    [Fact]
    public async Task A_refusal_long_ago_earns_no_further_logins()
    {
        var time = new TestTime();
        var penalty = new LoginPenalty();
        penalty.Add(s_refusal);
        await time.PassAsync(TimeSpan.FromMinutes(1));

        penalty.Add(s_refusal);
        Assert.Null(penalty.StandingRefusal);
        penalty.Add(s_refusal);
        Assert.NotNull(penalty.StandingRefusal);
    }
}
