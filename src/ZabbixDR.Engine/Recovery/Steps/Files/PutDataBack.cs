using ZabbixDR.Engine.Recovery.Steps.Systemd;
using ZabbixDR.Engine.Runs.Journals;

namespace ZabbixDR.Engine.Recovery.Steps.Files;

/// <summary>Puts the old data of a service back in place, and keeps the restored data beside it.</summary>
internal sealed record PutDataBack : NodeStep
{
    private static readonly string s_script = NodeScript.Read("put-data-back.sh");

    public required string Unit { get; init; }
    public required string Path { get; init; }
    public required string Aside { get; init; }
    public required string Inside { get; init; }
    public required string Kept { get; init; }
    public required string Mark { get; init; }
    public required string Back { get; init; }

    /// <param name="unit">The service that uses the data.</param>
    /// <param name="path">Where the data belongs.</param>
    /// <param name="aside">Where the old data is.</param>
    /// <param name="inside">A path inside the data that all such data has, to recognize it.</param>
    /// <param name="mark">The file that says that the old data was moved aside.</param>
    /// <param name="run">The run that does the undo.</param>
    public static PutDataBack Plan(
        INode node, string unit, string path, string aside, string inside, string mark, string run)
    {
        var kept = $"{path}.undone-{run}";
        return new PutDataBack
        {
            Id = $"put-back-{node.Name}",
            Node = node.Name,
            What = $"Keep the restored data as {kept}, and put the old data back in place",
            Why = "Nothing is deleted. Both renames stay within one directory, "
                + "so they are instant and need no disk space.",
            Commands = [StopUnit.Command(unit).ToString(), $"mv {path} {kept}", $"mv {aside} {path}"],
            Destructive = true,
            Idempotent = true,
            Proof = $"{BackMark(run)} exists. It is written last.",
            Undo = $"With {unit} stopped: mv {path} {aside} && mv {kept} {path}",
            TimeLimit = StopUnit.Limit + TimeSpan.FromMinutes(1),
            Unit = unit,
            Path = path,
            Aside = aside,
            Inside = inside,
            Kept = kept,
            Mark = mark,
            Back = BackMark(run),
        };
    }

    public override bool Displaces(string primary, string patroniUnit) => Node == primary && Unit == patroniUnit;

    public override async Task<StepState> LookAsync(CancellationToken cancellation) =>
        await NodeFiles.StatAsync(Seen, Back, cancellation, user: null).ConfigureAwait(false) is null
            ? StepState.NotDone($"the old data is {Aside}")
            : StepState.Done($"the old data is in place; the restored data, if it was in use, is {Kept}");

    public override async Task DoAsync(IProgress<OperationMessage>? messages, CancellationToken cancellation)
    {
        // A reboot of the node may have started the service again.
        await Changed.RunAsync(StopUnit.Command(Unit), cancellation).ConfigureAwait(false);
        var script = AsOwner.Script(s_script, Unit, Path, Aside, Inside, Kept, Mark, Back) with { Title = What };
        await Changed.RunAsync(script, cancellation).ConfigureAwait(false);
    }

    private static string BackMark(string run) => $"{RunJournals.NodeFolder}/{run}.back";
}
