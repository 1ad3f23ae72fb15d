using System.Text.RegularExpressions;
using ZabbixDR.Engine.Tests.Evidence;

namespace ZabbixDR.Lab.Tests;

/// <summary>Types one section of an exported runbook, and checks what it says to expect.</summary>
/// <param name="run">Runs a program as root on a host, with a time limit and input.</param>
/// <param name="page">The section.</param>
/// <param name="answer">Gives the input for the text of a line "Type:", and the output of the command before.</param>
/// <param name="log">Receives each command and its output.</param>
internal sealed partial class Typist(
    Func<string, IReadOnlyList<string>, TimeSpan, string?, Task<CommandOutcome>> run,
    string page,
    Func<string, string, string> answer,
    Action<string> log)
{
    // Each command has a shell of its own, which takes over the variables and functions of the one before.
    private const string Shell =
        """
        before=$(compgen -v)
        [ ! -e "$state" ] || . "$state"
        eval "$typed"
        status=$?
        declare -p PATH $(compgen -v | grep '^[A-Z]' | grep -vxF -e "$before" -e PIPESTATUS) >"$state"
        declare -f >>"$state"
        exit $status
        """;

    private const string AnyHost = "one of them";

    private readonly string _state = $"/run/typist-{Guid.NewGuid():N}";
    private readonly Queue<PrintedBlock> _blocks = new(PrintedBlock.In(page).SelectMany(block => block.Note == AnyHost
        ? [block]
        : block.Hosts.Select(host => block with { Hosts = [host] })));

    private string _output = "";

    /// <summary>The host that the section calls the primary.</summary>
    public string? Primary { get; init; }

    /// <summary>The hosts that the section calls new.</summary>
    public IReadOnlyList<string> NewHosts { get; init; } = [];

    /// <summary>The longest time for one command, with its repetitions.</summary>
    public TimeSpan Limit { get; init; } = TimeSpan.FromMinutes(6);

    /// <summary>Types all that comes before a step, or before its block for a host. Without a step, the rest.</summary>
    public async Task UntilAsync(string? step = null, string? host = null)
    {
        bool IsReached(PrintedBlock block) => block.Step == step && (host is null || block.Hosts.Contains(host));

        if (step is not null && !_blocks.Any(IsReached))
        {
            throw new LabException($"there is no step '{step}'");
        }

        while (_blocks.TryPeek(out var block) && !IsReached(block))
        {
            _blocks.Dequeue();
            foreach (var command in block.Commands.Where(_ => IsMeant(block)))
            {
                await TypeAsync(block, command);
            }
        }
    }

    private bool IsMeant(PrintedBlock block) => block.Note switch
    {
        "" or AnyHost => true,
        "only the primary" => block.Hosts[0] == Primary,
        "only the replicas" => block.Hosts[0] != Primary,
        "only the new host" or "only the host of that file" => NewHosts.Contains(block.Hosts[0]),
        var note => throw new InvalidOperationException($"Which hosts are '{note}'?"),
    };

    private async Task TypeAsync(PrintedBlock block, PrintedBlock.Command command)
    {
        var input = command.After("Type") is { } asked ? $"{answer(asked, _output)}\n" : null;
        var what = $"{block.Step}: {command.Text}";
        if (command.After("Repeat until") is { } awaited)
        {
            var attempt = 0;
            await Wait.UntilAsync(what, Limit, async _ => await IsThereAsync() ? null : _output, default);
            return;

            async Task<bool> IsThereAsync()
            {
                await RunAsync(block.Hosts[attempt++ % block.Hosts.Count], command.Text, input);
                return Shows(awaited);
            }
        }

        var succeeded = await RunAsync(block.Hosts[0], command.Text, input);
        var isExpected = command.After("Expect") switch
        {
            null => succeeded && (input is not null || _output.Length == 0),
            var expected when Quoted().IsMatch(expected) => Shows(expected),
            _ => succeeded,
        };
        if (!isExpected)
        {
            throw new LabException($"{block.Hosts[0]}: {what}\n{string.Join('\n', command.Comments)}\n{_output}");
        }
    }

    private bool Shows(string expected) => Quoted().Matches(expected)
        .Any(words => Regex.IsMatch(_output, $@"(?<!\w){Regex.Escape(words.Groups[1].Value)}(?!\w)"));

    // Without the variables and programs of the lab. A command that asks for input gets a terminal.
    private async Task<bool> RunAsync(string host, string text, string? input)
    {
        string[] shell =
            input is null ? ["bash", "-c", Shell] : ["script", "-qec", "bash -c \"$shell\"", "/dev/null"];
        string[] variables =
        [
            "HOME=/root", "PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin",
            $"state={_state}", $"typed={text}", $"shell={Shell}",
        ];
        var outcome = await run(host, ["env", "-i", .. variables, .. shell], Limit, input);
        _output = outcome.Output + outcome.Error;
        log($"{host}# {text}\n{(input is null ? _output : "")}");
        return outcome.Succeeded;
    }

    [GeneratedRegex("\"(.+?)\"")]
    private static partial Regex Quoted();
}
