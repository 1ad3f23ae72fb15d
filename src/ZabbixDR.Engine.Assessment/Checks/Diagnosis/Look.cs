namespace ZabbixDR.Engine.Checks.Diagnosis;

/// <summary>The diagnosis of one subject on one node. It keeps the evidence for its findings.</summary>
internal sealed class Look(ICheck check, INode node)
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

    /// <summary>A fault.</summary>
    /// <param name="id">The second part of the id.</param>
    /// <param name="finding">What is wrong.</param>
    /// <param name="remedy">What to do.</param>
    public DrCheck Fault(string id, string finding, string remedy) => Result(CheckStatus.Fail, id, finding, remedy);

    /// <summary>Something that can become a fault.</summary>
    /// <param name="id">The second part of the id.</param>
    /// <param name="finding">What should be better.</param>
    /// <param name="remedy">What to do.</param>
    public DrCheck Doubt(string id, string finding, string remedy) => Result(CheckStatus.Warn, id, finding, remedy);

    /// <summary>A fault with the finding and the remedy of an error.</summary>
    public DrCheck Fault(string id, DrException failure) => Fault(id, $"{failure.Finding}.", failure.Remedy);

    /// <summary>No fault.</summary>
    public DrCheck Fine(string finding) => Result(CheckStatus.Pass, "ok", finding, null);

    /// <summary>The diagnosis could not continue.</summary>
    public DrCheck Unknown(DrException failure) =>
        Verdict.Unknown(node.Name, $"{failure.Finding}.", failure.Remedy).Because(failure) with
        {
            Evidence = _evidence,
        };

    private DrCheck Result(CheckStatus status, string id, string finding, string? remedy) => new()
    {
        Id = $"{check.Id}.{id}",
        Node = node.Name,
        Status = status,
        Finding = finding,
        Evidence = [.. _evidence],
        Remediation = remedy,
    };
}
