using ZabbixDR.Engine.Recovery.Steps.Postgres;
using ZabbixDR.Engine.Recovery.Steps.SingleServer;

namespace ZabbixDR.Engine.Recovery.Everything;

/// <summary>
/// On RHEL, the restored configuration files lie in the data directory, and pgBackRest needs that empty. The directory
/// may be a mount point, which cannot be renamed. So its content is moved.
/// </summary>
internal sealed record MoveSettingsAside : NodeStep
{
    private const string Script = """find "$1/" -mindepth 1 -maxdepth 1 -exec mv -t "$2" -- {} + && sync -f -- "$2" """;

    public required string Data { get; init; }
    public required string Aside { get; init; }
    public required string User { get; init; }
    public required string Mark { get; init; }

    public static MoveSettingsAside Plan(ServerToRecover server, string user) => new()
    {
        Id = $"move-settings-{server.Node.Name}",
        Node = server.Node.Name,
        What = $"Keep the configuration files of the data directory in {server.AsidePath}",
        Why = "pgBackRest restores only into an empty directory.",
        Commands = [$"mv {server.DataDirectory}/* {server.AsidePath}"],
        Idempotent = true,
        Proof = $"{server.AsideMark} exists. It is written last.",
        Undo = $"mv {server.AsidePath}/* {server.DataDirectory}",
        TimeLimit = TimeSpan.FromMinutes(1),
        Data = server.DataDirectory,
        Aside = server.AsidePath,
        User = user,
        Mark = server.AsideMark,
    };

    public override async Task<StepState> LookAsync(CancellationToken cancellation) =>
        await NodeFiles.StatAsync(Seen, Mark, cancellation, user: null).ConfigureAwait(false) is null
            ? StepState.NotDone($"the files are still in {Data}")
            : StepState.Done($"the files are in {Aside}");

    public override Task DoAsync(IProgress<OperationMessage>? messages, CancellationToken cancellation) =>
        Changed.RunAsync(
            OwnerScript.Marking(Mark, Aside, User, Script, Data, Aside) with { Title = What }, cancellation);
}
