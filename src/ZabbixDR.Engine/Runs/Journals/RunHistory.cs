using ZabbixDR.Engine.Runs.Figures;
using ZabbixDR.Engine.Runs.Leftovers;
using ZabbixDR.Engine.Runs.Plans;

namespace ZabbixDR.Engine.Runs.Journals;

/// <summary>The history of a run, merged from the copies of its journal.</summary>
internal sealed class RunHistory
{
    /// <summary>The name of this machine's own copy.</summary>
    public const string Here = "here";

    // A new list for each line: several steps read and add lines at the same time.
    private readonly object _adding = new();
    private volatile List<JournalLine> _lines;
    private readonly bool _isOurs;

    private RunHistory(
        DrPlan plan, List<JournalLine> lines, IReadOnlyList<string> foundAt, IReadOnlyList<string> disputedBy,
        bool isOurs)
    {
        _isOurs = isOurs;
        Plan = plan;
        _lines = lines;
        FoundAt = foundAt;
        DisputedBy = disputedBy;
        Dropped = lines.Select(line => line.Facts?.GetValueOrDefault(JournalLine.FencedFact))
            .LastOrDefault(names => names is not null)?.Split(',') ?? [];
        SkipsBackup = lines.Exists(line => line.Facts?.ContainsKey(JournalLine.SkippedFact) is true);
    }

    public DrPlan Plan { get; }

    /// <summary>The places with a copy of the journal.</summary>
    public IReadOnlyList<string> FoundAt { get; }

    /// <summary>The nodes whose copy has another plan under the run's id. Their lines are ignored.</summary>
    public IReadOnlyList<string> DisputedBy { get; }

    public IReadOnlyList<JournalLine> Lines => _lines;

    /// <summary>The number of the last line; 0 for a new run.</summary>
    public int LastNumber => _lines.Count == 0 ? 0 : _lines[^1].Number;

    public bool HasSucceeded => _lines.Exists(line => line.Outcome == DrRunStatus.Succeeded);

    /// <summary>The run that undoes or has undone this one; null if there is none.</summary>
    public string? UndoneBy { get; set; }

    /// <summary>The history of <see cref="UndoneBy"/>; null if it is not known.</summary>
    public RunHistory? Undo { get; set; }

    /// <summary>The first later run that has changed what this one relies on; null if there is none.</summary>
    public string? OvertakenBy { get; set; }

    /// <summary>The line in which an operator has abandoned the run; null if nobody has.</summary>
    public JournalLine? Abandonment =>
        HasSucceeded ? null : _lines.Find(line => line.Facts?.ContainsKey(JournalLine.AbandonedFact) is true);

    /// <summary>The nodes that were lost after the plan was made, and whose remaining steps are skipped.</summary>
    public IReadOnlyList<string> Dropped { get; private set; }

    /// <summary>Whether the operator has chosen to end the run without <see cref="FinalBackup"/>.</summary>
    public bool SkipsBackup { get; private set; }

    /// <summary>The backup after the point of no return; null if the plan has none.</summary>
    public DrPlanStep? FinalBackup =>
        Plan.Steps.SkipWhile(step => !step.PointOfNoReturn).FirstOrDefault(step => step is IBackupStep);

    /// <summary>The final backup, if the run has succeeded without it.</summary>
    public DueBackup? DueBackup => HasSucceeded ? (FinalBackup as IBackupStep)?.DueAfter(this) : null;

    /// <summary>All nodes that the operator has fenced, for the plan or later.</summary>
    public IEnumerable<string> LeftOut =>
        Plan.Steps.OfType<RunStep>().SelectMany(step => step.LeavesOut()).Union(Dropped)
            .Union((Plan.Request as UndoRequest)?.Fenced ?? []);

    public bool HasChangedAnything => Plan.Steps.Any(step => !step.Preparatory && HasBegun(step));

    public DrRunStatus Status => this switch
    {
        { Undo: { Status: DrRunStatus.Abandoned, HasChangedAnything: false }, HasSucceeded: true } =>
            DrRunStatus.Succeeded,
        { Undo.Status: DrRunStatus.Abandoned } => DrRunStatus.Abandoned,
        { UndoneBy: not null, Plan.Undoes: not null, HasSucceeded: false } => DrRunStatus.Abandoned,
        { UndoneBy: not null } => DrRunStatus.Undone,
        { Abandonment: not null } or { OvertakenBy: not null, HasSucceeded: false } => DrRunStatus.Abandoned,
        _ => LastOfRun?.Outcome ?? DrRunStatus.Unfinished,
    };

    /// <summary>The step that passed the point of no return; null while the run can be undone.</summary>
    public DrPlanStep? PastReturn => Plan.Steps.FirstOrDefault(step => step.PointOfNoReturn && Last(step) is not null);

    /// <summary>The steps that are not done yet.</summary>
    public IEnumerable<DrPlanStep> StepsLeft => Plan.Steps.Where(step => !IsDone(step) && !IsDropped(step));

    /// <summary>What has failed in the incomplete steps, one sentence each.</summary>
    public IReadOnlyList<string> EarlierFailures =>
    [
        .. StepsLeft.Where(step => StatusOf(step) == DrStepStatus.Incomplete)
            .Select(step => $"Earlier in this run, on {step.Node ?? "the deployment"}: {Last(step)!.Detail}."),
    ];

    /// <summary>What the run, as far as it has come, leaves for the user to do.</summary>
    public IReadOnlyList<string> ToDo =>
    [
        .. HasSucceeded || PastReturn is not null ? Plan.ToDo : [],
        .. NameList.ByText(Plan.Steps.OfType<RunStep>().Where(IsDone).Where(HasBegun).SelectMany(step => step.ToDo())),
        .. FactOfEachStep(StepState.ToDoFact).SelectMany(tasks => tasks.Split('\n')),
        .. HasSucceeded && Plan.Request is RecoveryRequest request ? request.ToDo(Plan) : [],
        .. HasSucceeded ? AcceptedFaults.ToDo(this) : [],
        .. DueBackup is null ? [] : new[] { "A full backup is still due. Get-DrScenario names the next command." },
        .. StoppedCron,
    ];

    /// <summary>Where an unfinished rebuild has left cron stopped. It has no fence that would show this.</summary>
    public IEnumerable<string> StoppedCron => NameList.ByText(
        from stop in Plan.Steps.OfType<NodeStep>()
        let unit = stop.Stops()
        where unit is "cron.service" or "crond.service" && Last(stop) is not null && !HasSucceeded
        where !Plan.Steps.OfType<NodeStep>()
            .Any(start => start.Node == stop.Node && start.LeavesRunning().Contains(unit) && IsDone(start))
        select (stop.Node, "Cron is stopped until the end of the rebuild. If you finish without this run, wait until "
            + $"the database works, and then run there: systemctl start {unit}"));

    /// <summary>Why the run can only be abandoned; null if it can continue.</summary>
    public string? WhyEnded => HasSucceeded ? null : _lines.FindLast(line => line.WhyRunEnded is not null)?.WhyRunEnded;

    private JournalLine? LastOfRun => _lines.FindLast(line => line.Event is JournalEvent.Taken or JournalEvent.Closed);

    /// <summary>The empty history of a new run.</summary>
    public static RunHistory Begin(DrPlan plan) => new(plan, [], [], [], isOurs: true);

    /// <summary>
    /// Merges the copies of a run's journal: each line once, in order. The plan is that of this machine's own copy.
    /// Without one, it is the plan that most nodes have, because a single node must not decide what the run does on the
    /// others.
    /// </summary>
    /// <returns>The history; null if no copy contains the plan.</returns>
    public static RunHistory? Merge(IEnumerable<(string Place, IReadOnlyList<JournalLine> Lines)> copies)
    {
        var all = copies.Where(copy => copy.Lines.Count > 0).ToList();
        var planned = all.Select(copy => (copy.Place, Line: copy.Lines.FirstOrDefault(line => line.Plan is not null)))
            .Where(copy => copy.Line is not null).ToList();
        var areSame = planned.TrueForAll(copy => ReferenceEquals(copy.Line, planned[0].Line));
        var plans = (from copy in planned
                     let plan = areSame ? "" : JsonSerializer.Serialize(copy.Line!.Plan, RunJson.Line)
                     group copy.Place by plan into holders
                     orderby holders.Contains(Here) descending, holders.Count() descending
                     select holders).ToList();
        HashSet<string> disputing = [.. plans.Skip(1).SelectMany(holders => holders)];
        var found = all.Where(copy => !disputing.Contains(copy.Place)).ToList();

        // Copies repeat the same line. Different lines with one number come from two operators who did not see each
        // other: both count.
        var lines = found.SelectMany(copy => copy.Lines)
            .DistinctBy(line => (line.Number, line.At, line.Operator, line.Event, line.Step))
            .OrderBy(line => line.Number)
            .ThenBy(line => line.At)
            .ToList();
        List<string> places = [.. found.Select(copy => copy.Place)];
        return lines.Find(line => line.Plan is not null)?.Plan is { } chosen
            ? new RunHistory(chosen, lines, places, [.. disputing], isOurs: plans[0].Contains(Here))
            : null;
    }

    /// <summary>The run as it continues without further nodes.</summary>
    public RunHistory Dropping(IEnumerable<string> nodes)
    {
        var copy = (RunHistory)MemberwiseClone();
        copy.Dropped = [.. Dropped.Union(nodes)];
        return copy;
    }

    /// <summary>The run as an undo without some nodes sees it: nothing has happened on those.</summary>
    public RunHistory Without(IReadOnlyList<string> nodes)
    {
        var copy = (RunHistory)MemberwiseClone();
        copy.Dropped = nodes;
        var theirs = Plan.Steps.Where(copy.IsDropped).Select(step => step.Id).ToHashSet();
        copy._lines = _lines.FindAll(line => line.Step is null || !theirs.Contains(line.Step));
        return copy;
    }

    /// <summary>The run as it continues without its final backup.</summary>
    public RunHistory SkippingBackup()
    {
        var copy = (RunHistory)MemberwiseClone();
        copy.SkipsBackup = true;
        return copy;
    }

    /// <summary>Whether the run leaves a step out: its node is fenced, or it is the skipped backup.</summary>
    public bool IsDropped(DrPlanStep step) => Dropped.Contains(step.Node) || IsSkippedBackup(step);

    private bool IsSkippedBackup(DrPlanStep step) => SkipsBackup && step.Id == FinalBackup?.Id;

    /// <summary>
    /// Refuses to resume or undo the run if it would change a node that has no copy of the plan: an attacker who
    /// controls one node could have written the plan. This machine's own journal is trusted.
    /// </summary>
    /// <param name="nodes">The nodes that would be changed.</param>
    /// <exception cref="DrException"><c>PlanUnconfirmed</c>.</exception>
    public void RequireKnownTo(IEnumerable<string> nodes)
    {
        if (!_isOurs && nodes.Where(node => !FoundAt.Contains(node)).Distinct().ToList() is { Count: > 0 } strangers)
        {
            throw PlanUnconfirmed(strangers);
        }
    }

    /// <summary>The last line about a step; null if the step never began.</summary>
    public JournalLine? Last(DrPlanStep step) => _lines.FindLast(line => line.Step == step.Id);

    public bool IsDone(DrPlanStep step) => StatusOf(step) is DrStepStatus.Done or DrStepStatus.AlreadyDone;

    private DrStepStatus StatusOf(DrPlanStep step) => Last(step) switch
    {
        null => DrStepStatus.Waiting,
        { Facts: { } facts } when facts.ContainsKey(StepState.IncompleteFact) => DrStepStatus.Incomplete,
        var line => line.Status ?? DrStepStatus.Begun,
    };

    /// <summary>Whether the work of a step has begun. A step that was only checked has changed nothing.</summary>
    public bool HasBegun(DrPlanStep step) =>
        _lines.Exists(line => line.Event == JournalEvent.Begun && line.Step == step.Id);

    /// <summary>
    /// Whether a step of a type has begun on a node, and may have changed it. A missing result does not prove the
    /// opposite.
    /// </summary>
    public bool HasTouched<TStep>(string node)
        where TStep : DrPlanStep =>
        Plan.Steps.OfType<TStep>().Where(step => step.Node == node)
            .Any(step => Last(step)?.Status is DrStepStatus.Begun or DrStepStatus.Done or DrStepStatus.Failed);

    public void Add(JournalLine line)
    {
        lock (_adding)
        {
            _lines = [.. _lines, line];
        }
    }

    /// <summary>The run for the user.</summary>
    public DrRun Describe() =>
        HasSucceeded && Plan.Request is RecoveryRequest request ? request.Measure(this).AddTo(Progress()) : Progress();

    private DrRun Progress() => new()
    {
        Id = Plan.Id,
        Runbook = Plan.Runbook,
        Title = Plan.Title,
        Undoes = Plan.Undoes,
        UndoneBy = UndoneBy,
        OvertakenBy = OvertakenBy,
        CanResume = new RunOptions(this, RunLeftovers.None).NoResume is null,
        CanUndo = UndoneBy is null && new RunOptions(this, RunLeftovers.None).NoUndo is null,
        Status = Status,
        StartedAt = _lines.Count == 0 ? Plan.CreatedAt : _lines[0].At,
        EndedAt = LastOfRun is { Event: JournalEvent.Closed } closed ? closed.At : null,
        Operator = _lines.Count == 0 ? Plan.CreatedBy : _lines[^1].Operator,
        Steps = [.. Plan.Steps.Select(Result)],
        ToDo = UndoneBy is null ? ToDo : [],
        Findings =
        [
            .. FactOfEachStep(StepState.FindingsFact)
                .SelectMany(json => JsonSerializer.Deserialize<PgRecoveryFinding[]>(SafeText.OfJson(json))!),
        ],
        OtherFiles = Plan.OtherFiles ?? [],
        FoundAt = FoundAt,
    };

    private IEnumerable<string> FactOfEachStep(string name) =>
        Plan.Steps.Select(step => Last(step)?.Facts?.GetValueOrDefault(name)).OfType<string>();

    /// <summary>The current result of a step.</summary>
    public DrStepResult Result(DrPlanStep step)
    {
        var line = Last(step);
        var isSkipped = IsDropped(step) && !IsDone(step);
        var reason = IsSkippedBackup(step)
            ? "the full backup was skipped, and is still due"
            : "the node is fenced. When it is back, follow Get-DrScenario";
        var index = Plan.Steps.TakeWhile(other => other.Id != step.Id).Count();
        return new DrStepResult
        {
            Run = Plan.Id,
            Number = index + 1,
            Remaining = (Plan with { Steps = [.. Plan.Steps.Skip(index)] }).Expected,
            Of = Plan.Steps.Count,
            Step = step.Id,
            Node = step.Node,
            What = step.What,
            Status = isSkipped ? DrStepStatus.Incomplete : StatusOf(step),
            Detail = isSkipped ? reason : line?.Detail,
            Facts = line?.Facts ?? new Dictionary<string, string>(),
            Elapsed = line?.Elapsed,
        };
    }

    /// <error>The resumed run would change nodes that have no copy of its plan.</error>
    private DrException PlanUnconfirmed(List<string> strangers)
    {
        var remedy = _lines.Exists(line => line.Event == JournalEvent.Begun)
            ? "If that machine is lost, read the plan in a copy. If it is correct, put the copy on the other nodes too."
            : $"The run has not begun any step. To abandon it: {RunCommands.Abandon(Plan.Id)}";
        return DrException.Of(
            DrErrorKind.Precondition,
            strangers[0],
            $"Loading run {Plan.Id} from the copies on the nodes",
            $"the run would change nodes without a copy of its plan ({string.Join(", ", strangers)}); "
                + $"the plan was found on {string.Join(", ", FoundAt)}",
            $"Continue on the machine where the run began ({Plan.CreatedBy}). Its own journal is trusted. {remedy}");
    }
}
