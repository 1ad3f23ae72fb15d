using ZabbixDR.Engine.Recovery.Steps.Hosts;
using ZabbixDR.Engine.Recovery.Steps.Postgres;

namespace ZabbixDR.Engine.Recovery.PointInTime.Steps;

/// <summary>Does most of the work of <see cref="UnlinkWal"/> while the service runs.</summary>
internal sealed record CopyOldWal : NodeStep
{
    public required string Data { get; init; }
    public required string User { get; init; }

    /// <summary>The folder for the segments. It is in the recovered copy, so that a rollback deletes it.</summary>
    public required string Early { get; init; }

    public static CopyOldWal Plan(ServerToRecover server, string user) => new()
    {
        Id = $"copy-wal-{server.Node.Name}",
        Node = server.Node.Name,
        What = "Copy the archived segments of pg_wal to the volume of the data",
        Why = "The old data keeps its WAL. With a large wal_keep_size, that copy would prolong the outage.",
        Commands = [$"(each archived segment) cp -a {server.DataDirectory}/pg_wal/SEGMENT {FolderOf(server)}"],
        Idempotent = true,
        Proof = $"{FolderOf(server)} exists. It gets that name last.",
        Undo = "Nothing to undo: the data in use is only read.",
        TimeLimit = TimeSpan.FromHours(6),
        Data = server.DataDirectory,
        User = user,
        Early = FolderOf(server),
    };

    public static string FolderOf(ServerToRecover server) => $"{server.CopyPath}/pg_wal.before";

    public override async Task<StepState> LookAsync(CancellationToken cancellation) =>
        await NodeFiles.StatAsync(Seen, Early, cancellation).ConfigureAwait(false) is null
            ? StepState.NotDone("they are not copied yet")
            : StepState.Done("they are copied");

    public override Task DoAsync(IProgress<OperationMessage>? messages, CancellationToken cancellation)
    {
        var copy = new ChangingCommand("sh", "-c", WalVolume.Script("copy-old-wal.sh"), "zabbixdr", Data, Early);
        return Changed.RunAsync(copy with { User = User, Title = What, TimeLimit = TimeLimit }, cancellation);
    }
}
