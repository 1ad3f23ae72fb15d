using System.Net;
using System.Net.Sockets;
using ZabbixDR.Engine.Observation;
using ZabbixDR.Engine.Tests.Recovery.Simulation;
using ZabbixDR.Engine.Tests.Time;

namespace ZabbixDR.Engine.Tests.Observation;

/// <summary>The limit is 15 s, so a question is asked again after 10 s. Each attempt has its own duration.</summary>
public sealed class DeadlineTests
{
    private const int Never = 1000;

    [Theory]
    [InlineData("good", 9)]
    [InlineData("bad", 9)]
    public async Task An_answer_in_time_is_not_asked_for_again(string answer, int seconds) =>
        Assert.Equal(answer, await AskTwiceAsync((answer, seconds)));

    [Fact]
    public async Task A_slow_node_has_the_whole_time_for_its_answer() =>
        Assert.Equal("good", await AskTwiceAsync(("good", 13), ("second", 13)));

    [Theory]
    [InlineData("good", Never)]
    [InlineData("bad", 11)]
    [InlineData("error", 11)]
    public async Task The_second_answer_replaces_one_that_hangs_or_ends_badly(string first, int seconds) =>
        Assert.Equal("second", await AskTwiceAsync((first, seconds), ("second", 3)));

    [Theory]
    [InlineData("good", Never)]
    [InlineData("bad", 11)]
    public async Task Without_a_good_answer_or_a_second_one_the_node_is_late(string first, int seconds) =>
        Assert.Equal("AnswerLate of etcd-1", await AskTwiceAsync((first, seconds), ("second", Never)));

    [Theory]
    [InlineData("slow", 9, "good", true)]
    [InlineData("slow", 1, "good", false)]
    [InlineData("slow", Never, "within 15 s", true)]
    [InlineData(null, Never, "within 4 s", false)]
    public async Task An_open_request_to_a_host_continues_after_the_first_limit(
        string? node, int seconds, string outcome, bool isExtended)
    {
        var time = new TestTime();
        using var deadline = new Deadline(TimeSpan.FromSeconds(4), TimeSpan.FromSeconds(15), CancellationToken.None);

        var asking = deadline.AskAsync(node, "Asking", stop => AnswerAsync(("good", seconds), stop));
        await time.PassAsync(TimeSpan.FromSeconds(16));
        var (value, failure) = await asking;

        Assert.EndsWith(outcome, value ?? failure!.Finding, StringComparison.Ordinal);
        Assert.Equal(isExtended, await deadline.IsExtendedAsync());
    }

    [Theory]
    [InlineData(2, 3.5, 15)]
    [InlineData(10, 3.5, 15)]
    [InlineData(20, 7, 30)]
    public void The_limits_grow_with_the_connect_timeout(int connectTimeout, double usual, double longer)
    {
        var limits = new AnswerLimits(TimeSpan.FromSeconds(connectTimeout));

        Assert.Equal((usual, longer), (limits.Usual.TotalSeconds, limits.Longer.TotalSeconds));
        Assert.Equal(longer, limits.Scale(TimeSpan.FromSeconds(15)).TotalSeconds);
        Assert.Equal(TimeSpan.FromHours(1), limits.Scale(TimeSpan.FromHours(1)));
        Assert.True(limits.Client > limits.Usual + limits.Longer);
    }

    [Theory]
    [InlineData(0, false, false)]
    [InlineData(0, true, true)]
    [InlineData(1, false, true)]
    public async Task A_host_is_on_if_it_has_greeted_the_login_or_accepts_the_probe(int greets, bool listens, bool isOn)
    {
        using var port = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        port.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        if (listens) port.Listen();
        var node = new UnseenNode(new("a", "A", "127.0.0.1", ((IPEndPoint)port.LocalEndPoint!).Port, []));
        using var deadline = new Deadline(TimeSpan.FromMinutes(2), CancellationToken.None);
        var login = new TaskCompletionSource<bool>();

        var asking = deadline.IsOnAsync(node, login.Task, TimeSpan.FromMinutes(1));
        node.Greetings += greets;
        login.SetResult(false);

        Assert.Equal(isOn, await asking);
    }

    [Theory]
    [InlineData(0, false)]
    [InlineData(1, true)]
    public async Task Behind_a_jump_host_a_greeting_shows_that_a_host_is_on(int greets, bool isOn)
    {
        var node = new UnseenNode(new("a", "A", "127.0.0.1", null, [])) { SshEndpoint = null };
        using var deadline = new Deadline(TimeSpan.FromMinutes(2), CancellationToken.None);
        var login = new TaskCompletionSource<bool>();

        var asking = deadline.IsOnAsync(node, login.Task, TimeSpan.FromMinutes(1));
        node.Greetings += greets;
        login.SetResult(false);

        Assert.Equal(isOn, await asking);
    }

    // Also asserts that exactly these attempts were made, and that none is left running.
    private static async Task<string> AskTwiceAsync(params (string Answer, int Seconds)[] attempts)
    {
        var time = new TestTime();
        using var deadline = new Deadline(TimeSpan.FromSeconds(15), CancellationToken.None);
        var made = new List<Task<string>>();

        var asking = deadline.AskTwiceAsync("etcd-1", "Asking etcd", Begin, answer => answer == "good");
        await time.PassAsync(TimeSpan.FromSeconds(16));
        var (value, failure) = await asking;

        Assert.Equal(attempts.Length, made.Count(attempt => attempt.IsCompleted));
        return value ?? $"{failure!.Id} of {failure.Node}";

        Task<string> Begin(CancellationToken stop)
        {
            made.Add(AnswerAsync(attempts[made.Count], stop));
            return made[^1];
        }
    }

    private static async Task<string> AnswerAsync((string Answer, int Seconds) attempt, CancellationToken stop)
    {
        await Clock.DelayAsync(TimeSpan.FromSeconds(attempt.Seconds), stop).ConfigureAwait(false);
        return attempt.Answer == "error" ? throw new IOException("The connection was reset.") : attempt.Answer;
    }
}
