using System.Text.Json;
using ZabbixDR.Engine.Runs.Journals;
using ZabbixDR.Engine.Runs.Leftovers;
using ZabbixDR.Engine.Runs.Locks;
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
        _ when Overtaking is { } overtaking => RunRefusals.RunOvertaken(Id, overtaking),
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
        _ when Overtaking is { AllowsUndo: false } overtaking => RunRefusals.RunOvertaken(Id, overtaking),
        _ => null,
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
    public string? Resume => Obstacle is not null
        ? null
        : $"Resume-DrRun {Id}{Fenced(Missing)}{(found.Loss is { ExceedsConsent: true } ? " -AcceptLoss" : "")}";

    /// <summary>The command that undoes the run; null if none would work, or if the run has ended.</summary>
    public string? Undo => HasEnded || LacksQuorum || found.Undo.Unknown is not null ? null : Rollback;

    /// <summary>The command that undoes the run, even an abandoned one; null if Undo-DrRun refuses.</summary>
    public string? Rollback => NoUndo is null ? $"Undo-DrRun {Id}{Fenced(MissingForUndo)}" : null;

    public string Abandon => LockErrors.Abandon(Id);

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
    public NewAttempt? Instead => NewAttempt.In(LastFailure);

    /// <summary>The commands that end the run and start <see cref="Instead"/>.</summary>
    public string? StartOver => Instead is { } next && !HasEnded && Missing is [] && NoResume is null
        ? $"{(next.UndoesFirst ? Undo : null) ?? Abandon}; {next.Command}"
        : null;

    /// <summary>Whether a resume has failed like the attempt before it, or is sure to.</summary>
    public bool KeepsFailing => LastFailure is { } last
        && ErrorOf(last) is { } error and not nameof(RunErrors.StepStopped)
        && (Failures.Count(line => line.Step == last.Step && ErrorOf(line) == error) > 1
            || history.StepsLeft.OfType<RunStep>().Any(step => step.Id == last.Step && step.FailsAgain(error, found)));

    /// <summary>Whether the run waits for a primary, which Patroni cannot make, and does not repair etcd.</summary>
    public bool LacksQuorum => found.EtcdWithoutQuorum is { } etcd
        && history.StepsLeft.OfType<RunStep>().Any(step => step.AcceptedPrimaries() is not null)
        && history.Plan.Steps.OfType<NodeStep>().All(step => step.Stops() != etcd);

    /// <summary>The ways on, as sentences for an error or a check.</summary>
    public string Advice
    {
        get
        {
            if (StartOver is { } commands)
            {
                return Instead!.Advise(commands)
                    + (Resume is null || Instead.IsOnlyWay ? "" : $" If you can fix the cause: {Resume}.");
            }

            var missing = string.Join(", ", Missing);
            string?[] sentences =
            [
                Missing is [] || NoResume is not null
                    ? null
                    : $"If you can bring {missing} back, do that, and ask Get-DrScenario. Otherwise keep it off.",
                Resume switch
                {
                    null when this is { LacksQuorum: true, NoResume: null, Missing: [] } =>
                        $"etcd has no quorum. If you can bring its members back, resume then: Resume-DrRun {Id}.",
                    null => $"The run cannot be resumed: {Obstacle}.",
                    _ when Missing is [] => $"Fix the cause, then resume with: {Resume}.",
                    _ => $"Resume without it: {Resume}.",
                },
                Undo is null ? null : $"{(Resume is null ? "Undo" : "Or undo")} the run with: {Undo}.",
                history is { Plan.Request: UndoableRequest, PastReturn: { } begun } && !HasEnded
                    ? $"The run cannot be undone any more, because this step has begun: {begun.What}."
                    : null,
                $"To {(HasEnded ? "remove its lock" : "abandon it")}: {Abandon}. Then follow Get-DrScenario.",
            ];
            return string.Join(' ', sentences.OfType<string>());
        }
    }

    private string Id => history.Plan.Id;

    private RecoveryRequest? Request => history.Plan.Request as RecoveryRequest;

    private Overtaking? Overtaking => history switch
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

    // A step keeps each node that it uses in a property. The stored form finds them all, also those of future steps.
    private bool Needs(DrPlanStep step, string node) =>
        JsonSerializer.Serialize(step, RunJson.Line).Contains($"\"{node}\"", StringComparison.Ordinal)
        || (step is RunStep known && found.Topology is { } topology
            && known.Misses(topology, one => found.Silent.Contains(one.Name)).Any(one => one.Name == node));

    // PowerShell would read a name such as 01 as a number.
    private static string Fenced(IReadOnlyList<string> nodes) => nodes is []
        ? ""
        : $" -Fenced {string.Join(',', nodes.Select(name => char.IsAsciiLetter(name[0]) ? name : $"'{name}'"))}";
}
