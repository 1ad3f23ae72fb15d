namespace ZabbixDR.Engine.Recovery.ForeignTimeline;

/// <summary>Removes a foreign timeline from the archive, its history file last.</summary>
internal sealed record RemoveTimeline : NodeStep
{
    public required string User { get; init; }
    public required IReadOnlyList<string> Command { get; init; }
    public required string Archive { get; init; }
    public required int Timeline { get; init; }
    public required string Digits { get; init; }

    public static RemoveTimeline Plan(
        INode node, IReadOnlyList<string> command, string user, ArchivedTimeline timeline)
    {
        var program = ShellQuoting.Quote(command);
        return new RemoveTimeline
        {
            Id = $"remove-{timeline.Digits}-repo{timeline.Repository}",
            Node = node.Name,
            What = $"Remove timeline {timeline.Number} from repository {timeline.Repository}",
            Why = "A server that starts would look for this timeline, and fail. "
                + "The database's next timeline gets the same number, and its WAL could not be archived beside it.",
            Commands =
            [
                $"{program} --recurse repo-rm {timeline.Archive}/{timeline.Digits}…",
                $"{program} repo-rm {timeline.Archive}/{timeline.History}",
            ],
            Destructive = true,
            PointOfNoReturn = true,
            Idempotent = true,
            Proof = "The archive lists no file of this timeline.",
            Undo = "The copy of the timeline is kept.",
            TimeLimit = TimeSpan.FromMinutes(30),
            User = user,
            Command = [.. command],
            Archive = timeline.Archive,
            Timeline = timeline.Number,
            Digits = timeline.Digits,
        };
    }

    public override async Task<StepState> LookAsync(CancellationToken cancellation)
    {
        var names = await ListAsync(cancellation).ConfigureAwait(false);
        return names.Count == 0
            ? StepState.Done("the archive has none of its files")
            : StepState.NotDone($"the archive has {string.Join(", ", names)}");
    }

    public override async Task DoAsync(IProgress<OperationMessage>? messages, CancellationToken cancellation)
    {
        await ArchivedTimeline.RequireForeignAsync(Deployment, Timeline, cancellation).ConfigureAwait(false);

        // Folders first: as long as the history file exists, readiness reports the timeline.
        foreach (var name in (await ListAsync(cancellation).ConfigureAwait(false)).OrderBy(IsHistory))
        {
            string[] recurse = IsHistory(name) ? [] : ["--recurse"];
            string[] arguments = [.. Command.Skip(1), .. recurse, "repo-rm", $"{Archive}/{name}"];
            var remove = new ChangingCommand(Command[0], arguments)
            {
                User = User,
                TimeLimit = TimeLimit,
            };
            await Changed.RunAsync(remove, cancellation).ConfigureAwait(false);
        }
    }

    private static bool IsHistory(string name) => name.EndsWith(".history", StringComparison.Ordinal);

    private async Task<IReadOnlyList<string>> ListAsync(CancellationToken cancellation)
    {
        string[] arguments = [.. Command.Skip(1), $"--filter=^{Digits}", "repo-ls", Archive];
        var list = new ObservingCommand(Command[0], arguments) { User = User };
        var listed = await Seen.RunAsync(list, cancellation).ConfigureAwait(false);
        return [.. listed.Lines.Where(line => line.StartsWith(Digits, StringComparison.Ordinal))];
    }
}
