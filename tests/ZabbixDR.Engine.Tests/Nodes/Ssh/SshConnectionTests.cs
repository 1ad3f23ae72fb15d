using System.Net;
using System.Net.Sockets;
using System.Text;
using ZabbixDR.Engine.Nodes.Ssh;

namespace ZabbixDR.Engine.Tests.Nodes.Ssh;

public sealed class SshConnectionTests
{
    [Theory]
    [InlineData("Not allowed at this time\r\n", false, "so it is powered on")]
    [InlineData("", false, "stop the forwarder")]
    [InlineData("Exceeded MaxStartups\r\n", true, "the state of a is not known")]
    public async Task A_host_that_accepts_and_closes_is_on(string line, bool isJump, string advice)
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        var opening = FailAsync(Target(listener.Server) with { IsJump = isJump });

        using var server = await listener.AcceptSocketAsync();
        await server.SendAsync(Encoding.ASCII.GetBytes(line));
        server.Shutdown(SocketShutdown.Send);
        var failure = await opening;

        Assert.Equal(("NodeUnreachable", false, isJump), (failure.Id, failure.MayBeOff, failure.IsOfRoute));
        Assert.Contains(advice, failure.Remedy, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_host_that_accepts_nothing_may_be_off_and_a_missing_key_shows_nothing()
    {
        using var closed = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        closed.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        var target = Target(closed);

        Assert.True((await FailAsync(target)).MayBeOff);
        Assert.True((await FailAsync(target with { Through = target with { IsJump = true } })).MayBeOff);
        Assert.True((await FailAsync(target with { Session = new() })).IsOfRoute);
    }

    [Theory]
    [InlineData(true, 20)]
    [InlineData(false, JumpHostLogins.MostAtOnce)]
    public async Task Logins_to_a_jump_host_take_turns_and_share_its_silence(bool isOn, int attempts)
    {
        var jump = new SshTarget("a", $"{Guid.NewGuid()}", 22, "nobody", [], [], TimeSpan.FromMinutes(1));
        var (answer, begun) = (new TaskCompletionSource(), 0);

        var logins = Enumerable.Range(0, 20)
            .Select(_ => DrException.TryAsync(() => JumpHostLogins.RunAsync(jump, LogInAsync, default))).ToList();
        Assert.Equal(JumpHostLogins.MostAtOnce, begun);
        answer.SetResult();

        Assert.All(await Task.WhenAll(logins), one => Assert.Equal(!isOn, one.Failure is { MayBeOff: true }));
        Assert.Equal(attempts, begun);

        async Task<string> LogInAsync()
        {
            Interlocked.Increment(ref begun);
            await answer.Task;
            return isOn ? "" : throw SshErrors.From(jump, new OperationCanceledException());
        }
    }

    private static Task<DrException> FailAsync(SshTarget target) =>
        Assert.ThrowsAsync<DrException>(() => SshConnection.OpenAsync(target, default));

    private static SshTarget Target(Socket server) =>
        new("a", "127.0.0.1", ((IPEndPoint)server.LocalEndPoint!).Port, "nobody", [], [], TimeSpan.FromMinutes(1))
        {
            Session = new() { User = "nobody", Password = new("unused") },
        };
}
