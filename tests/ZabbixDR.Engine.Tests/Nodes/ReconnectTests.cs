using ZabbixDR.Engine.Nodes;

namespace ZabbixDR.Engine.Tests.Nodes;

public sealed class ReconnectTests
{
    private static readonly ObservingCommand Look = new("sh", "-c", "printf 'one\\ntwo\\n'");

    [Fact]
    public async Task A_read_only_command_is_run_once_more_and_its_first_output_is_forgotten()
    {
        var transport = new BreakingTransport(1, "on");

        Assert.Equal(["one", "two"], (await LocalNode.Over(transport).RunAsync(Look, CancellationToken.None)).Lines);
        Assert.Equal(2, transport.Started);
    }

    [Fact]
    public async Task So_is_one_with_input_which_it_gets_whole_again()
    {
        using var input = new MemoryStream("one\ntwo\n"u8.ToArray());
        var echo = new ObservingCommand("cat") { Input = input };

        var result = await LocalNode.Over(new BreakingTransport(1, "on")).RunAsync(echo, CancellationToken.None);

        Assert.Equal(["one", "two"], result.Lines);
    }

    [Fact]
    public async Task A_second_break_is_reported()
    {
        var transport = new BreakingTransport(2);

        Assert.Equal(
            "ConnectionLost",
            (await Assert.ThrowsAsync<DrException>(
                () => LocalNode.Over(transport).RunAsync(Look, CancellationToken.None))).Id);
        Assert.Equal(2, transport.Started);
    }

    [Fact]
    public async Task One_that_changes_something_is_never_run_twice()
    {
        var transport = new BreakingTransport(1);

        var error = await Assert.ThrowsAsync<DrException>(
            () => LocalNode.Over(transport).RunAsync(new ChangingCommand("true"), CancellationToken.None));

        Assert.Equal("ConnectionLost", error.Id);
        Assert.Contains("It is not known how far the command got", error.Message, StringComparison.Ordinal);
        Assert.Equal(1, transport.Started);
    }

    [Fact]
    public async Task A_line_that_was_given_on_is_never_given_twice()
    {
        var lines = new List<string>();
        var transport = new BreakingTransport(1, "one\n");

        await Assert.ThrowsAsync<DrException>(
            () => LocalNode.Over(transport).RunAsync(Look, lines.Add, CancellationToken.None));

        Assert.Equal(["one"], lines);
        Assert.Equal(1, transport.Started);
    }

    [Fact]
    public async Task A_copy_that_finds_its_connection_closed_gets_a_new_one()
    {
        using var copy = new MemoryStream();

        await LocalNode.Over(new BreakingTransport(1) { IsStale = true }).RunAsync(Look, copy, CancellationToken.None);

        Assert.Equal("one\ntwo\n"u8.ToArray(), copy.ToArray());
    }

    [Fact]
    public async Task A_copy_that_has_begun_is_not_repeated()
    {
        using var copy = new MemoryStream();

        await Assert.ThrowsAsync<DrException>(
            () => LocalNode.Over(new BreakingTransport(1, "on")).RunAsync(Look, copy, CancellationToken.None));

        Assert.Equal("on"u8.ToArray(), copy.ToArray());
    }

    [Fact]
    public async Task Lines_of_which_none_came_are_asked_for_again()
    {
        var lines = new List<string>();

        await LocalNode.Over(new BreakingTransport(1)).RunAsync(Look, lines.Add, CancellationToken.None);

        Assert.Equal(["one", "two"], lines);
    }
}
