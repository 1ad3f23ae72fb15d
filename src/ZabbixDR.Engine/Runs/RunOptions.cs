using ZabbixDR.Engine.Runs.Journals;
using ZabbixDR.Engine.Runs.Leftovers;
using ZabbixDR.Engine.Runs.Migrations;
using ZabbixDR.Engine.Runs.Plans;

namespace ZabbixDR.Engine.Runs;

/// <summary>
/// Decides whether a run can be resumed, undone or only abandoned. The commands refuse by it, and errors, checks and
/// the scenario advise by it.
/// </summary>
internal sealed class RunOptions(RunHistory history, RunLeftovers found)
{
    /// <summary>Why Resume-DrRun refuses, whatever its parameters are; null if it does not.</summary>
    public DrException? NoResume => history switch
    {
        { UndoneBy: { } undo } => RunRefusals.RunUndone(Id, undo),
        { HasSucceeded: true } => found.IsLockedBy(Id) ? null : RunRefusals.RunHasSucceeded(Id),
        _ when Supersession is { } overtaking => RunRefusals.RunOvertaken(Id, overtaking),
        { Abandonment: { } line } => RunRefusals.RunAbandoned(line),
        { Status: DrRunStatus.Abandoned } => RunRefusals.RunNeverBegan(Id),
        { WhyEnded: { } why } => RunRefusals.RunCannotContinue(Id, why),
        _ when OutdatedRun.IsOne(history.Plan) => OutdatedRun.PlanOutdated(history.Plan),
        _ when Replaced is [var node, ..] => RunRefusals.RunHostReplaced(Id, node),
        { PastReturn: null } when found.Locks.FirstOrDefault(one => history.LeftOut.Contains(one.Node)) is { } back =>
            RunRefusals.FencedNodeIsBack(Id, back.Node),
        _ => null,
    };

    /// <summary>Why Undo-DrRun refuses, before it looks for the old data; null if it does not.</summary>
    public DrException? NoUndo => history switch
    {
        { UndoneBy: { } undo } when history.Plan.Undoes is not null || found.IsLockedBy(undo)
            || found.Find(undo) is { HasSucceeded: true } => RunRefusals.RunUndone(Id, undo),
        _ when OutdatedRun.IsOne(history.Plan) => OutdatedRun.UndoUnknown(history),
        { WhyEnded: { } why } => RunRefusals.RunCannotContinue(Id, why),
        { PastReturn: { } begun } => RunRefusals.NothingToGoBackTo(history, begun),
        { Plan.Request: not UndoableRequest } => RunRefusals.UndoUnknown(history),
        _ when Supersession is { AllowsUndo: false } overtaking => RunRefusals.RunOvertaken(Id, overtaking),
        _ => (history.Plan.Request as UndoableRequest)?.NoUndo(history),
    };

    public bool HasEnded => history.HasSucceeded || history.Status is DrRunStatus.Abandoned or DrRunStatus.Undone;

    /// <summary>Why a resumed run would not reach its end now; null if nothing is known against it.</summary>
    public string? Obstacle => this switch
    {
        _ when history.HasSucceeded => "it has succeeded",
        { NoResume: { } refusal } => refusal.CameBack,
        { Missing: [_, ..] missing } when !CanDrop(missing) => $"it needs {string.Join(", ", missing)}",
        { LacksQuorum: true } => "etcd has no quorum",
        { UnexpectedPrimary: { } primary } => $"{primary} is the primary now, and its plan needs another one",
        _ => null,
    };

    /// <summary>The command that resumes the run; null if none would work.</summary>
    public CmdletCall? Resume => Obstacle is not null
        ? null
        : RunCommands.Resume(Id).With("Fenced", Missing).With("AcceptLoss", found.Loss is { ExceedsConsent: true });

    /// <summary>The command that finishes a run that has failed at its final backup; null for any other run.</summary>
    public CmdletCall? ResumeWithoutBackup => LastFailure is { Step: { } step } && step == history.FinalBackup?.Id
        ? new RunOptions(history.SkippingBackup(), found).Resume?.With("SkipBackup")
        : null;

    /// <summary>Whether only the final backup keeps the run from its end, and a resume would not change that.</summary>
    public bool MustSkipBackup => (Resume is null || IsResumeInVain) && ResumeWithoutBackup is not null;

    /// <summary>The command that undoes the run; null if none would work, or if the run has ended.</summary>
    public CmdletCall? Undo => HasEnded || LacksQuorum || found.Undo.Unknown is not null ? null : Rollback;

    /// <summary>The command that undoes the run, even an abandoned one; null if Undo-DrRun refuses.</summary>
    public CmdletCall? Rollback => NoUndo is null ? RunCommands.Undo(Id).With("Fenced", MissingForUndo) : null;

    public CmdletCall Abandon => RunCommands.Abandon(Id);

    /// <summary>The silent nodes that the remaining steps work on or ask.</summary>
    public IReadOnlyList<string> Missing => field ??=
        [.. found.Silent.Except(history.LeftOut).Where(node => history.StepsLeft.Any(step => Needs(step, node)))];

    public IReadOnlyList<string> MissingForUndo =>
        [.. found.Silent.Except(history.LeftOut).Where(node => history.Plan.Steps.Any(step => step.Node == node))];

    /// <summary>The nodes of the plan that are new hosts by now. They have nothing of what the run did there.</summary>
    public IReadOnlyList<string> Replaced =>
    [
        .. from held in found.Locks
           where held.Run != Id && !(found.Find(Id) ?? history).FoundAt.Contains(held.Node)
               && found.Failures.All(failure => failure.Node != held.Node)
           let steps = history.Plan.Steps.Where(step => step.Node == held.Node && !history.IsDropped(step)).ToList()
           where steps.Exists(step => history.HasBegun(step) && history.IsDone(step))
               || (held.FencingNumber == 0 && steps.Count > 0 && history.HasChangedAnything)
           select held.Node,
    ];

    /// <summary>The last failure of a step that is still to do; null if there is none.</summary>
    public JournalLine? LastFailure => Failures.LastOrDefault();

    /// <summary>Whether that failure is only a Ctrl+C.</summary>
    public bool WasStopped => LastFailure is { } last && ErrorOf(last) == nameof(RunErrors.StepStopped);

    /// <summary>The recovery that avoids what the run has failed at; null if none is known.</summary>
    public NewAttempt? Instead => NewAttempt.In(LastFailure) is { IsLastResort: false } next ? next : null;

    /// <summary>Whether a resume has failed like the attempt before it, or is sure to.</summary>
    public bool KeepsFailing => LastFailure is { } last
        && ErrorOf(last) is { } error and not nameof(RunErrors.StepStopped)
        && (Failures.Count(line => line.Step == last.Step && ErrorOf(line) == error) > 1
            || history.StepsLeft.OfType<RunStep>().Any(step => step.Id == last.Step && step.FailsAgain(error, found)));

    /// <summary>Whether the run waits for a primary, which Patroni cannot make, and does not repair etcd.</summary>
    public bool LacksQuorum => found.EtcdWithoutQuorum is { } etcd
        && history.StepsLeft.OfType<RunStep>().Any(step => step.AcceptedPrimaries() is not null)
        && history.Plan.Steps.OfType<NodeStep>().All(step => step.Stops() != etcd);

    /// <summary>What to do with the run. Every output leads with this choice, and names the others after it.</summary>
    public RunChoice Choice => this switch
    {
        _ when found.Working.Contains(Id) => new(RunAction.Wait, RunCommands.Show(Id)),
        { Instead.ResumeSwitch: { } accepting, Missing: [], Obstacle: null } =>
            new(RunAction.StartOver, RunCommands.Resume(Id).With(accepting)),
        { Instead: { } next, HasEnded: false, Missing: [], NoResume: null } =>
            new(RunAction.StartOver, ((next.UndoesFirst ? Undo : null) ?? Abandon).Then(next.Command)),
        { Resume: { } resume, IsResumeInVain: false } => new(RunAction.Resume, resume),
        { ResumeWithoutBackup: { } finish } => new(RunAction.Resume, finish),
        { Undo: { } undo } => new(RunAction.Undo, undo),
        _ => new(RunAction.Abandon, Abandon),
    };

    /// <summary>Whether the run keeps failing, and neither a lost node nor a full disk explains that.</summary>
    public bool IsResumeInVain => KeepsFailing && found.FullNode is null && (Missing is [] || NoResume is not null);

    /// <summary>The <see cref="Choice"/> and its alternatives, as sentences for an error or a check.</summary>
    public string Advice
    {
        get
        {
            if (Choice.Action == RunAction.Wait)
            {
                return "The run is still active on this management host. Wait until it ends.";
            }

            if (Choice is { Action: RunAction.StartOver, Command: var commands })
            {
                return Instead!.Advise(commands)
                    + (Resume is null || Instead.IsOnlyWay ? "" : $" If you can fix the cause: {Resume}.");
            }

            if (MustSkipBackup)
            {
                return (Missing is [] ? "" : $"If you cannot bring {string.Join(", ", Missing)} back, keep it off. ")
                    + $"Finish the run without its backup: {ResumeWithoutBackup}. Then follow Get-DrScenario."
                    + (Resume is null ? "" : $" If you can fix the cause, resume with: {Resume}.");
            }

            var (missing, resumes) = (string.Join(", ", Missing), Choice.Action == RunAction.Resume);
            string?[] sentences =
            [
                Missing is [] || NoResume is not null
                    ? null
                    : $"If you can bring {missing} back, do that, and run Get-DrScenario. Otherwise keep it off.",
                Resume switch
                {
                    null when this is { LacksQuorum: true, NoResume: null, Missing: [] } =>
                        $"etcd has no quorum. If you can bring its members back, then resume: Resume-DrRun {Id}.",
                    null => $"The run cannot be resumed: {Obstacle}.",
                    _ when !resumes => "The same step would fail again.",
                    _ when Missing is [] => $"Fix the cause, then resume with: {Resume}.",
                    _ => $"Resume without it: {Resume}.",
                },
                ResumeWithoutBackup is { } finish ? $"Or finish the run without its backup: {finish}." : null,
                Undo is null ? null : $"{(resumes ? "Or undo" : "Undo")} the run with: {Undo}.",
                history is { Plan.Request: UndoableRequest, PastReturn: { } begun } && !HasEnded
                    ? $"The run cannot be undone any more, because this step has begun: {begun.What}."
                    : null,
                $"To {(HasEnded ? "remove its lock" : "abandon it")}: {Abandon}. Then follow Get-DrScenario.",
                Resume is null || resumes ? null : $"If you can fix the cause, resume with: {Resume}.",
            ];
            return string.Join(' ', sentences.OfType<string>());
        }
    }

    private string Id => history.Plan.Id;

    private RecoveryRequest? Request => history.Plan.Request as RecoveryRequest;

    private Supersession? Supersession => history switch
    {
        { OvertakenBy: { } later } => new($"run {later} has changed the deployment since"),
        _ when history.HasSucceeded || found.Servers.Count == 0 => null,
        _ => Request?.FindOvertaking(history, found),
    };

    private string? UnexpectedPrimary =>
        history.StepsLeft.OfType<RunStep>().Select(step => step.AcceptedPrimaries())
            .FirstOrDefault(names => names is not null) is [_, ..] accepted
            ? found.Writers.FirstOrDefault(server => !accepted.Contains(server.Name))?.Name
            : null;

    private IEnumerable<JournalLine> Failures => history.Lines.Where(
        line => line.Status == DrStepStatus.Failed && history.StepsLeft.Any(step => step.Id == line.Step));

    public bool CanDrop(IEnumerable<string> nodes) => Request?.CanDropNodes(history.Dropping(nodes)) is true;

    /// <summary>Refuses steps on a node that does not answer, with that node's own error and the ways on.</summary>
    public void RequireNodesOf(IEnumerable<DrPlanStep> steps)
    {
        var needed = steps.Where(step => !step.MayWait).Select(step => step.Node).Intersect(found.Silent).ToList();
        if (found.Failures.FirstOrDefault(failure => needed.Contains(failure.Node)) is { } silence)
        {
            throw WithAdvice(silence);
        }
    }

    public DrException WithAdvice(DrException silence) =>
        silence.With(HasEnded ? "If the host is lost, keep it off, and name it with -Fenced." : Advice);

    private static string? ErrorOf(JournalLine line) => line.Facts?.GetValueOrDefault(JournalLine.ErrorFact);

    private bool Needs(DrPlanStep step, string node) => step.Node == node
        || (step is RunStep known && known.OtherNodes().Concat(Missed(known)).Contains(node));

    private IEnumerable<string> Missed(RunStep step) => found.Topology is { } topology
        ? step.Misses(topology, one => found.Silent.Contains(one.Name)).Select(one => one.Name)
        : [];
}
