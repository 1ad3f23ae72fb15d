namespace ZabbixDR.Engine.Recovery.Steps.Hosts;

/// <summary>Appends the names of the old host's /etc/hosts that the new host lacks.</summary>
internal sealed record AddHostNames : NodeStep
{
    public required IReadOnlyList<string> Lines { get; init; }

    /// <returns>The step; null if no name is missing.</returns>
    public static AddHostNames? Plan(INode node, IReadOnlyList<string> lines) => lines.Count == 0 ? null : new()
    {
        Id = $"host-names-{node.Name}",
        Node = node.Name,
        What = $"Add the missing names to {HostOwnFiles.Hosts}",
        Why = "The restored settings may use them. The names that the new host has keep their addresses.",
        Commands = [.. lines.Select(line => $"(append) {line}")],
        Idempotent = true,
        Proof = "The file has each name.",
        Undo = "Delete these lines.",
        TimeLimit = TimeSpan.FromMinutes(1),
        Lines = lines,
    };

    public override async Task<StepState> LookAsync(CancellationToken cancellation) =>
        await FindMissingAsync(cancellation).ConfigureAwait(false) is [var first, ..]
            ? StepState.NotDone($"it lacks {first}")
            : StepState.Done("it has each name");

    public override async Task DoAsync(IProgress<OperationMessage>? messages, CancellationToken cancellation)
    {
        var lines = await FindMissingAsync(cancellation).ConfigureAwait(false);
        var text = $"\n# From the old host, added by ZabbixDR\n{string.Join('\n', lines)}\n";
        using var input = new MemoryStream(Encoding.UTF8.GetBytes(text));
        var append = AsOwner.Run("/etc", "tee", "-a", HostOwnFiles.Hosts) with { Input = input };
        await Changed.RunAsync(append, cancellation).ConfigureAwait(false);
    }

    private async Task<IReadOnlyList<string>> FindMissingAsync(CancellationToken cancellation) =>
        HostOwnFiles.FindMissingNames(
            string.Join('\n', Lines),
            await NodeFiles.ReadTextAsync(Seen, HostOwnFiles.Hosts, cancellation).ConfigureAwait(false) ?? "");
}
