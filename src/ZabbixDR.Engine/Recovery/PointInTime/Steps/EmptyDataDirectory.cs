using ZabbixDR.Engine.Recovery.Steps.Hosts;
using ZabbixDR.Engine.Runs.Journals;

namespace ZabbixDR.Engine.Recovery.PointInTime.Steps;

/// <summary>Deletes incomplete data, so that Patroni builds a replica there.</summary>
internal sealed record EmptyDataDirectory : NodeStep
{
    // Patroni takes a directory with global/pg_control for a server to start. Tablespaces lie behind links,
    // and a new replica needs them empty too.
    private const string Script =
        """
        set -eu
        data=$1 user=$2 mark=$3
        as_user "$user" sh -c "$4" sh "$data" "$5"
        as_user "$user" sh -c '
            for folder in "$1"/pg_tblspc/*/ "$1"; do
                [ ! -d "$folder" ] || find "$folder" -mindepth 1 -delete
            done' sh "$data"
        mark "$mark"
        """;

    private const string OfWal = """! cd -- "$1" || [ -n "$(obstacle_of "$2")" ] || empty_wal "$2";""";

    public required string Data { get; init; }
    public required string User { get; init; }
    public required string Mark { get; init; }

    /// <summary>The target that pg_wal had before the restore made a folder of it; null if it was no link.</summary>
    public string? Wal { get; init; }

    /// <param name="data">The data directory.</param>
    /// <param name="user">Its owner.</param>
    /// <param name="run">The run that left the data there.</param>
    public static EmptyDataDirectory Plan(INode node, string data, string user, string run)
    {
        var mark = $"{RunJournals.NodeFolder}/{run}.emptied";
        return new EmptyDataDirectory
        {
            Id = $"empty-data-{node.Name}",
            Node = node.Name,
            What = $"Delete the incomplete data in {data}",
            Why = "Patroni then builds a replica there.",
            Commands = [$"find {data} -mindepth 1 -delete"],
            Destructive = true,
            Idempotent = true,
            Proof = $"{mark} exists. It is written last.",
            Undo = "Nothing to undo: the data was incomplete.",
            TimeLimit = TimeSpan.FromHours(1),
            Data = data,
            User = user,
            Mark = mark,
        };
    }

    public override bool Displaces(string primary, string patroniUnit) => Node == primary;

    public override async Task<StepState> LookAsync(CancellationToken cancellation) =>
        await NodeFiles.StatAsync(Seen, Mark, cancellation, user: null).ConfigureAwait(false) is null
            ? StepState.NotDone($"{Data} holds the data of an unfinished restore")
            : StepState.Done($"{Data} was emptied");

    public override Task DoAsync(IProgress<OperationMessage>? messages, CancellationToken cancellation)
    {
        var empty = AsOwner.Script(Script, Data, User, Mark, WalVolume.Functions + OfWal, Wal ?? "pg_wal");
        return Changed.RunAsync(empty with { Title = What, TimeLimit = TimeLimit }, cancellation);
    }
}
