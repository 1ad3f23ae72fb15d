using System.Net.Sockets;
using ZabbixDR.Engine.Checks;
using ZabbixDR.Engine.Checks.Trials;

namespace ZabbixDR.Engine.Tests.Checks;

public sealed class CheckCausesTests
{
    [Theory]
    [InlineData(SocketError.HostUnreachable, CheckCause.ServiceUnreachable)]
    [InlineData(SocketError.ConnectionRefused, null)]
    public void A_refused_connection_is_a_finding_of_its_own(SocketError error, CheckCause? cause) =>
        Assert.Equal(cause, Verdict.Unknown(Failure(new SocketException((int)error))).Cause);

    [Fact]
    public void A_failed_login_stays_the_cause_when_its_error_is_wrapped_and_reworded()
    {
        var login = Failure(null).CausedBy(new ErrorCause.NoSshLogin(IsSilent: false));

        var check = new NodeFact<string>("b", "etcd", new(null, Failure(login).With("More."))).Evaluate(_ => []);

        Assert.Equal([(CheckCause.LoginFailed, "b")], check.Select(one => (one.Cause!.Value, one.CauseNode!)));
    }

    private static DrException Failure(Exception? inner) =>
        DrException.Of(DrErrorKind.Unreachable, "b", "Asking", "no", "Fix it.", inner);
}
