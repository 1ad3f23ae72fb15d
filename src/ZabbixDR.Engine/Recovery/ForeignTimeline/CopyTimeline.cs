using ZabbixDR.Engine.Nodes.Units;
using ZabbixDR.Engine.PgBackRest;
using ZabbixDR.Engine.PgBackRest.Output;
using ZabbixDR.Engine.Runs.Prerequisites;

namespace ZabbixDR.Engine.Recovery.ForeignTimeline;

/// <summary>Copies a timeline out of the archive to a node, as a transient unit.</summary>
internal sealed record CopyTimeline : UnitStep
{
    private static readonly string s_script = $"{ConsoleLine.WithoutWarnings}\n{NodeScript.Read("copy-timeline.sh")}";

    public required string User { get; init; }
    public required IReadOnlyList<string> Command { get; init; }
    public required string Archive { get; init; }
    public required string Timeline { get; init; }
    public required string To { get; init; }

    private string Mark => $"{To}/{Timeline}.complete";

    public static CopyTimeline Plan(
        INode node, IReadOnlyList<string> command, string user, ArchivedTimeline timeline, string aside, string run)
    {
        var to = $"{aside}/repo{timeline.Repository}";
        return new CopyTimeline
        {
            Id = $"copy-{timeline.Digits}-repo{timeline.Repository}",
            Node = node.Name,
            What = $"Copy timeline {timeline.Number} from repository {timeline.Repository} to {to}",
            Why = "Writes made on the wrong server exist only in this timeline, "
                + "and in that server's data until it is rewound.",
            Commands = [$"{ShellQuoting.Quote(command)} repo-get {timeline.Archive}/{timeline.Digits}…"],
            Preparatory = true,
            Idempotent = true,
            Proof = $"{to}/{timeline.Digits}.complete exists. It is written last.",
            Undo = "The copy is safe to keep: Remove-PgKeptData removes it.",
            TimeLimit = TimeSpan.FromHours(4),
            Run = run,
            User = user,
            Command = [.. command],
            Archive = timeline.Archive,
            Timeline = timeline.Digits,
            To = to,
        };
    }

    public override IEnumerable<Prerequisite> Needs() => [.. base.Needs(), new ProgramNeeded(Node!, User, Command[0])];

    public override async Task<StepState> LookAsync(CancellationToken cancellation)
    {
        if (!await IsCompleteAsync(cancellation).ConfigureAwait(false))
        {
            return StepState.NotDone($"{To} is missing or incomplete");
        }

        var unit = await NodeUnits.FindAsync(Seen, WorkUnit, cancellation).ConfigureAwait(false);
        return unit.State == UnitState.Absent
            ? StepState.Done($"{To} is complete")
            : StepState.NotDone($"{To} is complete, and the files of {WorkUnit} are left");
    }

    public override async Task DoAsync(IProgress<OperationMessage>? messages, CancellationToken cancellation)
    {
        // The run was interrupted after the copy. A second copy that fails would truncate files of the first.
        if (await IsCompleteAsync(cancellation).ConfigureAwait(false))
        {
            await NodeUnits.EndedAsync(Seen, WorkUnit, cancellation).ConfigureAwait(false);
            await ForgetAsync(cancellation).ConfigureAwait(false);
            return;
        }

        await MakeDirectoryAsync(AsOwner.FolderOf(To), User, cancellation).ConfigureAwait(false);
        await MakeDirectoryAsync(To, User, cancellation).ConfigureAwait(false);
        string[] arguments = ["-c", s_script, "sh", Archive, Timeline, To, .. Command];
        var request = new UnitRequest(WorkUnit, "sh", arguments) { User = User };
        var (end, said) = await FollowAsync(request, cancellation).ConfigureAwait(false);
        await ForgetAsync(cancellation).ConfigureAwait(false);
        if (!end.Succeeded)
        {
            throw TimelineNotCopied(PgBackRestText.Printable(said));
        }
    }

    private async Task<bool> IsCompleteAsync(CancellationToken cancellation) =>
        await NodeFiles.StatAsync(Seen, Mark, cancellation).ConfigureAwait(false) is not null;

    /// <error>The timeline could not be copied aside, so it was not removed.</error>
    private DrException TimelineNotCopied(string said) => DrException.Refusal(
        DrErrorKind.Remote, Node, What, said, "Fix the cause, and start again.");
}
