namespace ZabbixDR.Engine.Checks.Diagnosis;

/// <summary>Asks one node about one subject, and keeps the answers as evidence.</summary>
internal sealed class DiagnosisProbe(ICheck check, INode node)
{
    private const int ShownLines = 3;

    // A node that works answers at once.
    private static readonly TimeSpan s_answer = TimeSpan.FromSeconds(10);

    private static readonly int[] s_anyCode = [.. Enumerable.Range(0, 256)];

    private readonly List<string> _evidence = [];

    public INode Node => node;

    /// <summary>Runs a command and keeps its output as evidence. Any exit code is accepted.</summary>
    /// <exception cref="DrException">Those of <see cref="INode"/>, except <c>CommandFailed</c>.</exception>
    public async Task<CommandResult> RunAsync(ObservingCommand command, CancellationToken cancellation)
    {
        const StringSplitOptions Options = StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries;
        var result = await node.RunAsync(command with { AcceptedExitCodes = s_anyCode }, cancellation)
            .ConfigureAwait(false);
        var output = result.ExitCode == 0 ? result.Output : result.Error;
        var shown = string.Join(" | ", output.Split('\n', Options).Take(ShownLines));
        var isAnswer = result.ExitCode == 0 && shown.Length > 0;
        Saw(command.Name, isAnswer ? shown : $"exit code {result.ExitCode} {shown}");
        return result;
    }

    /// <summary>After a command that hung: asks whether the node answers at all.</summary>
    /// <returns>The failure; null if the node answers.</returns>
    public async Task<DrException?> WhyUnreachableAsync(CancellationToken cancellation)
    {
        var command = new ObservingCommand("true") { TimeLimit = s_answer };
        var (_, failure) = await DrException.TryAsync(() => node.RunAsync(command, cancellation)).ConfigureAwait(false);
        return failure;
    }

    /// <summary>Keeps a fact as evidence.</summary>
    public void Saw(string question, string? answer) =>
        _evidence.Add($"{question}: {(answer is { Length: > 0 } ? answer.Trim() : "nothing")}");

    /// <summary>Gives a result the node, the first part of its id, and the evidence so far.</summary>
    public DrCheck Complete(DrCheck result) => result with
    {
        Id = result.Id is "" ? check.Id : $"{check.Id}.{result.Id}",
        Node = node.Name,
        Evidence = [.. _evidence],
    };
}
