using ZabbixDR.Engine.Runs.Journals;

namespace ZabbixDR.Engine.Recovery.Steps.Configuration;

/// <summary>Puts the prepared files in place by renaming, and keeps the old ones in the work folders.</summary>
internal sealed record PutFilesInPlace : ExchangeFiles
{
    /// <summary>The units that the user must restart, since the run does not.</summary>
    public required IReadOnlyList<string> LeftToRestart { get; init; }

    /// <summary>The stopped units that use the files.</summary>
    public IReadOnlyList<string> Stopped { get; init; } = [];

    /// <summary>Whether the user must apply restored settings of the system, since the run does not.</summary>
    public bool LeavesSettings { get; init; }

    protected override string Mark => $"{RunJournals.NodeFolder}/{Run}.restored";
    protected override string From => "new";
    protected override string Kept => "old";

    public static PutFilesInPlace Plan(NodeToRestore node, string run) => new()
    {
        Id = $"restore-{node.Node.Name}",
        Node = node.Node.Name,
        What = $"Put {node.Paths.Count} files and folders in place, and keep the old ones",
        Why = "Each file is swapped with one rename: a program reads the old one or the new one, never a partial file.",
        Commands =
        [
            .. node.StoredFolders.SelectMany(folder => folder.Paths).Order(StringComparer.Ordinal)
                .Select(path => $"(replace) {path}"),
            .. from folder in node.Folders
               where folder.Paths.Count > FolderToRestore.MostNamed
               select $"(replace) {folder.Paths.Count - FolderToRestore.MostNamed} more below {folder.Folder}",
            .. CommandsAfter(node.Paths),
        ],
        Destructive = true,
        Idempotent = true,
        Proof = "No prepared file is left, and the marker file, which is written last, exists.",
        Undo = $"Undo-DrRun puts the old files back. They are in {Places(node.Folders, run, "old")}.",
        TimeLimit = Limit + node.TimeForMany,
        Run = run,
        Folders = node.StoredFolders,
        LeftToRestart = [.. node.LeftToRestart],
        Stopped = node.Stopped,
    };

    public override Task DoAsync(IProgress<OperationMessage>? messages, CancellationToken cancellation) =>
        ExchangeAsync(Folders, cancellation);

    public override IEnumerable<(string? Node, string Text)> ToDo()
    {
        var tasks = ToRestart(LeftToRestart).Concat(LeavesSettings ? ToApply() : []);
        var start = $"start the stopped services once their data is there: systemctl start {string.Join(' ', Stopped)}";
        return Stopped.Count == 0 ? tasks : tasks.Append((Node, start));
    }
}
