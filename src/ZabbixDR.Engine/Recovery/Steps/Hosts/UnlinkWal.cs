using ZabbixDR.Engine.Recovery.Steps.SingleServer;
using ZabbixDR.Engine.Runs.Journals;

namespace ZabbixDR.Engine.Recovery.Steps.Hosts;

/// <summary>
/// Moves WAL from its volume into the data that is kept, so that no two data directories share a pg_wal. Beside the
/// new WAL, it could fill the volume, and pg_rewind or Patroni could copy or delete it.
/// </summary>
internal sealed record UnlinkWal : NodeStep
{
    public required string Data { get; init; }
    public required string User { get; init; }
    public required string Mark { get; init; }

    /// <summary>The target of a link that was lost with the data; empty if the data has its link.</summary>
    public string LostLink { get; init; } = "";

    /// <summary>A folder with segments that were copied before the server stopped; empty if there is none.</summary>
    public string Early { get; init; } = "";

    /// <param name="data">The directory that is kept.</param>
    /// <param name="volume">The target of its link.</param>
    /// <param name="user">The owner of the data.</param>
    public static UnlinkWal Plan(INode node, string data, string volume, string user, string run) => new()
    {
        Id = $"unlink-wal-{node.Name}",
        Node = node.Name,
        What = SafeText.Of($"Move the WAL in {volume} to {data}/pg_wal"),
        Why = "The data that is kept needs its own WAL, and the data in use needs the volume.",
        Commands = [SafeText.Of($"(in {data}) rm pg_wal; mkdir pg_wal; mv {volume}/WALFILES pg_wal")],
        Destructive = true,
        Idempotent = true,
        Proof = $"{MarkOf(run)} exists. It is written last.",
        Undo = "Not needed: PostgreSQL can start with this folder.",
        TimeLimit = TimeSpan.FromHours(6),
        Data = data,
        User = user,
        Mark = MarkOf(run),
    };

    public override async Task<StepState> LookAsync(CancellationToken cancellation) =>
        await NodeFiles.StatAsync(Seen, Mark, cancellation, user: null).ConfigureAwait(false) is null
            ? StepState.NotDone("the WAL is on its volume")
            : StepState.Done($"the WAL is in {Data}/pg_wal");

    public override Task DoAsync(IProgress<OperationMessage>? messages, CancellationToken cancellation)
    {
        var move = OwnerScript.Marking(Mark, Data, User, WalVolume.Script("unlink-wal.sh"), Data, LostLink, Early);
        return Changed.RunAsync(move with { Title = What, TimeLimit = TimeLimit }, cancellation);
    }

    private static string MarkOf(string run) => $"{RunJournals.NodeFolder}/{run}.wal-unlinked";
}
