using System.Buffers;
using System.Globalization;
using ZabbixDR.Engine.Nodes;
using ZabbixDR.Engine.Nodes.Secrets;

namespace ZabbixDR.Engine.Tests.Nodes;

/// <summary>Observing commands share one channel, and behave as they do alone.</summary>
[Trait("Category", "Slow")]
public sealed class SharedShellTests : IAsyncLifetime
{
    private readonly BreakingTransport _transport = new(breaks: 0);
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("zabbixdr-shell-");
    private readonly Node _node;

    public SharedShellTests() => _node = LocalNode.Over(_transport);

    public ValueTask InitializeAsync() => ValueTask.CompletedTask;

    public async ValueTask DisposeAsync()
    {
        await _node.DisposeAsync();
        await _transport.DisposeAsync();
        _folder.Delete(recursive: true);
    }

    [Fact]
    public async Task Fifty_commands_take_one_round_trip_and_keep_their_outputs_apart()
    {
        var numbers = Enumerable.Range(1, 50).ToList();

        // Some outputs are longer than a pipe's buffer.
        static int Lines(int number) => number % 10 == 0 ? 20000 : 20;

        var results = await Task.WhenAll(
            numbers.Select(number => RunAsync(Script($"seq -f {number}-%g {Lines(number)}; echo e{number} >&2"))));

        Assert.Equal(1, _transport.Started);
        Assert.All(numbers.Zip(results), one =>
        {
            var expected = Enumerable.Range(1, Lines(one.First)).Select(line => $"{one.First}-{line}");
            Assert.Equal(expected, one.Second.Lines);
            Assert.Equal($"e{one.First}\n", one.Second.Error);
        });
    }

    [Theory]
    [InlineData("a b")]
    [InlineData("'; echo injected; '")]
    [InlineData("$(echo injected) `id` \\ \" } &\n}\n")]
    [InlineData("")]
    public async Task An_argument_stays_text(string text) =>
        Assert.Equal(text, (await RunAsync(new("printf", "%s", text))).Output);

    [Fact]
    public async Task Bytes_and_exit_codes_arrive_unchanged()
    {
        var result = await RunAsync(Script(@"printf 'a\0\377\n\n'; echo '1 2' >&2; exit 3") with
        {
            AcceptedExitCodes = [3],
        });

        Assert.Equal([97, 0, 255, 10, 10], result.Bytes.ToArray());
        Assert.Equal((3, "1 2\n"), (result.ExitCode, result.Error));
    }

    [Fact]
    public async Task Outputs_around_the_length_of_one_line_arrive_whole()
    {
        var lengths = Enumerable.Range(730, 25).ToList();

        var results = await Task.WhenAll(lengths.Select(bytes => RunAsync(new("head", "-c", $"{bytes}", "/dev/zero"))));

        Assert.Equal(lengths, results.Select(result => (int)result.Bytes.Length));
        Assert.Equal(1, _transport.Started);
    }

    [Fact]
    public async Task An_output_that_looks_like_the_end_of_an_answer_stays_output()
    {
        var result = await RunAsync(new("printf", @"\0no\0exit 1."));

        Assert.Equal("\0no\0exit 1."u8.ToArray(), result.Bytes.ToArray());
        Assert.Equal((0, ""), (result.ExitCode, result.Error));
    }

    [Fact]
    public async Task A_command_runs_again_if_its_answer_is_cut_short()
    {
        var file = Path.Combine(_folder.FullName, "once");
        var once = $"[ -e {file} ] || {{ : >{file}; kill -s KILL $PPID; exit; }}";

        var result = await RunAsync(Script($"echo first; {once}; echo second"));

        Assert.Equal(("first\nsecond\n", 2), (result.Output, _transport.Started));
    }

    [Fact]
    public async Task A_secret_reaches_only_its_own_command()
    {
        var command = Script("printf %s \"$WORD\"");
        var secrets = new Dictionary<string, Secret> { ["WORD"] = new("it's $ecret") };

        Assert.Equal("it's $ecret", (await RunAsync(command with { Environment = secrets })).Output);
        Assert.Equal("", (await RunAsync(command)).Output);
    }

    [Theory]
    [InlineData("no-such-program", "ProgramMissing")]
    [InlineData("false", "CommandFailed")]
    public async Task A_failure_has_the_error_of_a_command_that_runs_alone(string program, string id)
    {
        var alone = await Assert.ThrowsAsync<DrException>(() => _node.RunAsync(new ChangingCommand(program), default));
        var shared = await Assert.ThrowsAsync<DrException>(() => RunAsync(new(program)));

        Assert.Equal((id, alone.Message), (shared.Id, shared.Message));
    }

    [Fact]
    public async Task A_command_that_hangs_holds_up_no_other_and_ends_when_it_is_abandoned()
    {
        var file = Path.Combine(_folder.FullName, "pid");
        using var stop = new CancellationTokenSource();
        var hanging = _node.RunAsync(Script($"echo $$ >{file}; exec sleep 600"), stop.Token);

        var answer = await RunAsync(Script($"until [ -s {file} ]; do sleep 0.05; done; cat {file}"));
        await stop.CancelAsync();

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => hanging);
        var process = int.Parse(answer.Output, CultureInfo.InvariantCulture);
        var gone = Script($"while grep -qs '^State:.[^Z]' /proc/{process}/status; do sleep 0.05; done; echo gone");
        Assert.Equal("gone\n", (await _node.RunAsync(gone, default)).Output);
    }

    [Fact]
    public async Task Commands_run_alone_where_no_shell_starts_and_no_second_shell_is_tried()
    {
        var transport = new BreakingTransport(breaks: 0) { Shell = "exit 1" };
        await using var node = LocalNode.Over(transport);

        foreach (var word in new[] { "one", "two" })
        {
            var result = await node.RunAsync(new ObservingCommand("printf", word), default);
            Assert.Equal(word, result.Output);
        }

        Assert.Equal(3, transport.Started);
    }

    [Fact]
    public async Task A_command_runs_again_if_its_shell_ends_under_it()
    {
        var file = Path.Combine(_folder.FullName, "once");

        var result = await RunAsync(Script($"[ -e {file} ] || {{ : >{file}; kill -s KILL 0; }}; echo again"));

        Assert.Equal(("again\n", 2), (result.Output, _transport.Started));
    }

    [Fact]
    public async Task Reads_between_changes_share_one_channel_and_see_each_change()
    {
        var file = Path.Combine(_folder.FullName, "state");
        for (var step = 1; step <= 3; step++)
        {
            await _node.RunAsync(new ChangingCommand("sh", "-c", $"echo {step} >{file}"), default);
            Assert.Equal($"{step}\n", (await RunAsync(new("cat", file) { IsSteady = true })).Output);
        }

        Assert.Equal(3 + 1, _transport.Started);
    }

    [Theory]
    [InlineData(0, 1, 1)]
    [InlineData(60_000, 1, 1)]
    [InlineData(70_000, 1, 2)]
    [InlineData(10, 60, 2)]
    public async Task Only_a_large_input_or_a_long_limit_takes_its_own_channel(int bytes, int minutes, int channels)
    {
        var content = Enumerable.Range(0, bytes).Select(number => (byte)number).ToArray();
        using var input = new MemoryStream(content);
        await RunAsync(new("true"));

        var result = await RunAsync(new("cat") { Input = input, TimeLimit = TimeSpan.FromMinutes(minutes) });

        Assert.Equal(content, result.Bytes.ToArray());
        Assert.Equal(channels, _transport.Started);
    }

    [Fact]
    public async Task Closing_the_shells_lets_a_running_command_finish_and_gives_the_next_a_new_shell()
    {
        var file = Path.Combine(_folder.FullName, "go");
        var running = RunAsync(Script($"until [ -e {file} ]; do sleep 0.05; done; echo finished"));
        await RunAsync(new("true"));

        _node.CloseShells();
        await RunAsync(new("true"));
        await File.WriteAllTextAsync(file, "");

        Assert.Equal(("finished\n", 2), ((await running).Output, _transport.Started));
    }

    [Fact]
    public async Task A_command_runs_alone_if_its_shell_does_not_acknowledge_it()
    {
        var transport = new BreakingTransport(breaks: 0) { Shell = "echo ready; cat >/dev/null" };
        await using var node = LocalNode.Over(transport);

        var result = await node.RunAsync(new ObservingCommand("printf", "alone"), default);

        Assert.Equal(("alone", 2), (result.Output, transport.Started));
    }

    [Fact]
    public async Task Quick_commands_and_others_keep_their_outputs_apart()
    {
        var numbers = Enumerable.Range(1, 20).ToList();

        var results = await Task.WhenAll(numbers.Select(number =>
            RunAsync(Script($"seq -f {number}-%g 20000; echo e{number} >&2") with { IsQuick = number % 2 == 0 })));

        Assert.Equal(1, _transport.Started);
        Assert.All(numbers.Zip(results), one =>
        {
            Assert.Equal(Enumerable.Range(1, 20000).Select(line => $"{one.First}-{line}"), one.Second.Lines);
            Assert.Equal($"e{one.First}\n", one.Second.Error);
        });
    }

    [Fact]
    public async Task Quick_commands_start_no_process_but_their_own()
    {
        var parent = Script("echo $PPID") with { IsQuick = true };

        Assert.Equal((await RunAsync(parent)).Output, (await RunAsync(parent)).Output);
    }

    [Fact]
    public async Task A_quick_command_has_its_bytes_and_its_secret_to_itself()
    {
        var content = Enumerable.Range(0, 600).Select(number => (byte)number).ToArray();
        using var input = new MemoryStream(content);
        var command = Script("cat; printf %s \"$WORD\"; exit 3") with { IsQuick = true, AcceptedExitCodes = [3] };
        var secrets = new Dictionary<string, Secret> { ["WORD"] = new("it's $ecret") };

        var result = await RunAsync(command with { Input = input, Environment = secrets });

        Assert.Equal([.. content, .. "it's $ecret"u8], result.Bytes.ToArray());
        Assert.Equal(("", 1), ((await RunAsync(command)).Output, _transport.Started));
    }

    [Fact]
    public async Task A_quick_command_that_hangs_holds_up_no_other_for_long_and_ends_when_it_is_abandoned()
    {
        var file = Path.Combine(_folder.FullName, "pids");
        using var stop = new CancellationTokenSource();
        var hanging = _node.RunAsync(
            Script($"echo part; echo $$ >>{file}; exec sleep 600") with { IsQuick = true }, stop.Token);
        await RunAsync(Script($"until [ -s {file} ]; do sleep 0.05; done"));

        var answer = await RunAsync(new("echo", "behind") { IsQuick = true });
        await stop.CancelAsync();

        Assert.Equal("behind\n", answer.Output);
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => hanging);
        var gone = Script(
            $"for one in $(cat {file}); do while grep -qs '^State:.[^Z]' /proc/$one/status; do sleep 0.05; done; done");
        Assert.Equal(0, (await RunAsync(gone)).ExitCode);
    }

    [Fact]
    public async Task Large_requests_behind_a_quick_command_that_hangs_do_not_block_the_shell()
    {
        var file = Path.Combine(_folder.FullName, "begun");
        using var stop = new CancellationTokenSource();
        var hanging = _node.RunAsync(Script($"echo >{file}; exec sleep 600") with { IsQuick = true }, stop.Token);
        await RunAsync(Script($"until [ -s {file} ]; do sleep 0.01; done"));
        var word = new string('a', 20_000);

        var answers = await Task.WhenAll(
            Enumerable.Range(0, 8).Select(_ => RunAsync(new("echo", word) { IsQuick = true })));
        await stop.CancelAsync();

        Assert.All(answers, answer => Assert.Equal($"{word}\n", answer.Output));
        Assert.Equal(1, _transport.Started);
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => hanging);
    }

    [Fact]
    public async Task A_quick_command_runs_again_if_its_answer_is_cut_short()
    {
        var file = Path.Combine(_folder.FullName, "once");
        var once = $"[ -e {file} ] || {{ : >{file}; kill -s KILL $PPID; exit; }}";

        var result = await RunAsync(Script($"echo first; {once}; echo second") with { IsQuick = true });

        Assert.Equal("first\nsecond\n", result.Output);
    }

    private static ObservingCommand Script(string text) => new("sh", "-c", text);

    private Task<CommandResult> RunAsync(ObservingCommand command) => _node.RunAsync(command, CancellationToken.None);
}
