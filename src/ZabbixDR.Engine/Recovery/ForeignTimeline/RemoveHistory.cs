using ZabbixDR.Engine.Observation;

namespace ZabbixDR.Engine.Recovery.ForeignTimeline;

/// <summary>
/// Removes the history file of a foreign timeline from the WAL directory of a server. The server would archive it
/// again, or find it at its next start.
/// </summary>
internal sealed record RemoveHistory : NodeStep
{
    private const int FilesPerCommand = 100;

    public required int Timeline { get; init; }
    public required IReadOnlyList<string> Files { get; init; }

    public static RemoveHistory Plan(INode node, string directory, int timeline)
    {
        var name = string.Create(CultureInfo.InvariantCulture, $"{timeline:X8}.history");
        var status = $"{directory}/archive_status/{name}";
        string[] files = [$"{status}.ready", $"{status}.done", $"{directory}/{name}"];
        return new RemoveHistory
        {
            Id = $"remove-history-{timeline}-{node.Name}",
            Node = node.Name,
            What = $"Remove {name} from {directory}, unless the server needs it for its rewind",
            Why = "The server has fetched it from the archive, or written it. It would be found at the next start.",
            Commands =
            [
                AsOwner.Remove(files).Title!,
                $"(instead, if the data is on that timeline) remove {directory}/archive_status/{name[..8]}*.ready",
            ],
            Idempotent = true,
            Proof = "None of these files exists.",
            Undo = "The copy of the timeline has the file.",
            TimeLimit = TimeSpan.FromMinutes(1),
            Timeline = timeline,
            Files = files,
        };
    }

    public override async Task<StepState> LookAsync(CancellationToken cancellation) =>
        await FindAsync(cancellation).ConfigureAwait(false) is [var file, ..]
            ? StepState.NotDone($"{file} exists")
            : StepState.Done("nothing is left that a rewind does not need");

    public override async Task DoAsync(IProgress<OperationMessage>? messages, CancellationToken cancellation)
    {
        await ArchivedTimeline.RequireForeignAsync(Deployment, Timeline, cancellation).ConfigureAwait(false);
        foreach (var files in (await FindAsync(cancellation).ConfigureAwait(false)).Chunk(FilesPerCommand))
        {
            await Changed.RunAsync(AsOwner.Remove(files), cancellation).ConfigureAwait(false);
        }
    }

    private async Task<List<string>> FindAsync(CancellationToken cancellation)
    {
        // pg_rewind reads the history of the server's own timeline, and then deletes it. Before that, Patroni archives
        // each segment that has a .ready file (patroni/postgresql/rewind.py). So such a server loses only these marks.
        var control = await StandbyDivergence.ReadControlAsync(Deployment, Seen, cancellation).ConfigureAwait(false);
        if (control?.End.Timeline >= Timeline)
        {
            var (status, digits) = (AsOwner.FolderOf(Files[0]), Timeline.ToString("X8", CultureInfo.InvariantCulture));
            return
            [
                .. from name in await NodeFiles.NamesAsync(Seen, status, cancellation).ConfigureAwait(false)
                   where name.StartsWith(digits, StringComparison.Ordinal)
                   where name.EndsWith(".ready", StringComparison.Ordinal)
                   select $"{status}/{name}",
            ];
        }

        var found = new List<string>();
        foreach (var file in Files)
        {
            if (await NodeFiles.StatAsync(Seen, file, cancellation).ConfigureAwait(false) is not null)
            {
                found.Add(file);
            }
        }

        return found;
    }
}
