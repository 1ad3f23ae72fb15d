using ZabbixDR.Engine.Recovery.Steps.Configuration;
using ZabbixDR.Engine.Runs.Journals;

namespace ZabbixDR.Engine.Recovery.Configuration;

/// <summary>Puts the files back that a restore has kept, and keeps the restored ones.</summary>
internal sealed record PutFilesBack : ExchangeFiles
{
    /// <summary>The units that use the files.</summary>
    public required IReadOnlyList<string> Services { get; init; }
    protected override string Mark => $"{RunJournals.NodeFolder}/{Run}.undone";
    protected override string From => "old";
    protected override string Kept => "undone";

    protected override string Outcome => Destructive ? base.Outcome : "the prepared files are removed";

    /// <param name="restored">The step to undo.</param>
    /// <param name="services">The units that use the files.</param>
    public static PutFilesBack Plan(PutFilesInPlace restored, IEnumerable<string> services) => new()
    {
        Id = $"put-back-{restored.Node}",
        Node = restored.Node,
        What = "Put the old files back in place, and keep the restored ones",
        Why = "Nothing is deleted. Files that did not exist before the run are moved aside.",
        Commands =
        [
            .. restored.Folders.SelectMany(folder => folder.Entries).Select(path => $"(replace) {path}"),
            .. CommandsAfter([.. restored.Folders.SelectMany(folder => folder.Paths)]),
        ],
        Destructive = true,
        Idempotent = true,
        Proof = "No kept file is left, and the marker file, which is written last, exists.",
        Undo = $"The restored files are in {Places(restored.Folders, restored.Run, "undone")}.",
        TimeLimit = Limit,
        Run = restored.Run,
        Folders = restored.Folders,
        Services = [.. services],
    };

    /// <summary>
    /// The same for a node where no file was put in place. It removes what was prepared. Should the journal have lost a
    /// line, it still puts everything back.
    /// </summary>
    /// <param name="prepared">The step that did not begin.</param>
    public static PutFilesBack PlanUnused(PutFilesInPlace prepared) => Plan(prepared, []) with
    {
        What = "Remove the prepared files. None of them was put in place",
        Why = "No program reads them, but they may contain keys.",
        Commands = [.. prepared.Folders.Select(folder => $"(remove) {folder.Work(prepared.Run)}/new")],
        Destructive = false,
        Undo = "Not needed: the archive has the files.",
    };

    public override async Task DoAsync(IProgress<OperationMessage>? messages, CancellationToken cancellation)
    {
        // Prepared files that were not put in place. They were never in use.
        string[] left = [.. Folders.Select(folder => $"{folder.Work(Run)}/new")];
        await Changed.RunAsync(AsOwner.Remove(left), cancellation).ConfigureAwait(false);

        // The other way round than the restore: a folder gets its old owner back before its files.
        await ExchangeAsync(Folders.Reverse(), cancellation).ConfigureAwait(false);
    }

    public override IEnumerable<(string? Node, string Text)> ToDo() =>
        ToRestart(Services).Concat(Destructive ? ToApply() : []);
}
