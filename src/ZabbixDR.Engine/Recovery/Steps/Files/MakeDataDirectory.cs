namespace ZabbixDR.Engine.Recovery.Steps.Files;

/// <summary>Creates PostgreSQL's data directory: pgBackRest restores only into an existing one.</summary>
internal sealed record MakeDataDirectory : NodeStep
{
    public required string Data { get; init; }
    public required string User { get; init; }

    public static MakeDataDirectory Plan(INode node, string data, string user) => new()
    {
        Id = $"make-data-{node.Name}",
        Node = node.Name,
        What = $"Create the empty directory {data}",
        Why = "pgBackRest restores only into an existing directory.",
        Commands = [$"install -d -o {user} -m 0700 {data}"],
        Idempotent = true,
        Proof = "It exists.",
        Undo = $"rmdir {data}",
        TimeLimit = TimeSpan.FromMinutes(1),
        Data = data,
        User = user,
    };

    public override async Task<StepState> LookAsync(CancellationToken cancellation) =>
        await NodeFiles.StatAsync(Seen, Data, cancellation).ConfigureAwait(false) is null
            ? StepState.NotDone($"{Data} does not exist")
            : StepState.Done($"{Data} exists");

    public override Task DoAsync(IProgress<OperationMessage>? messages, CancellationToken cancellation) =>
        MakeDirectoryAsync(Data, User, cancellation);
}
