using ZabbixDR.Engine.Runs.Journals;

namespace ZabbixDR.Engine.Runs.Plans;

/// <summary>The question before a run, and the phases of its progress.</summary>
public sealed class PlanSummary
{
    private const int MostNodes = 8;
    private const string Measured = "in your earlier runs";
    private readonly DrPlan _whole;
    private readonly PlanOutline? _outline;
    private readonly bool _isPastReturn;

    private PlanSummary(DrPlan whole, DrPlan plan, bool isPastReturn)
    {
        (_whole, Plan, _isPastReturn) = (whole, plan, isPastReturn);
        _outline = (whole.Request as RecoveryRequest)?.Outline(whole);
        Phases = [.. Split()];
    }

    /// <summary>The plan, with the steps that are still to do.</summary>
    public DrPlan Plan { get; }

    /// <summary>The phases in order. Each step of <see cref="Plan"/> is in one of them.</summary>
    public IReadOnlyList<(string Name, IReadOnlyList<DrPlanStep> Steps)> Phases { get; }

    /// <summary>The parts of the question.</summary>
    public IReadOnlyList<QuestionPart> Parts =>
    [
        new("Does", Phases.Count == 0 ? "nothing" : $"{string.Join(". ", Phases.Select(phase => phase.Name))}.")
        {
            Lines = 5,
        },
        new("Undoes", Plan.Reverts) { Lines = 6 },
        .. _outline?.Beware is [_, ..] risks ? [new("Beware", risks)] : Array.Empty<QuestionPart>(),
        new("Loses", Loses),
        .. _outline is null
            ? Array.Empty<QuestionPart>()
            :
            [
                new("Keeps", _outline.Keeps),
                new("Downtime", DowntimeOf(_outline)),
                new("Rollback", _isPastReturn ? "no longer possible" : _outline.Rollback + UndoCommand),
            ],
        new("Run", Run) { Lines = 2 },
    ];

    internal string Loses => LossNow ?? _outline?.Loses ?? Plan.Loses ?? "nothing";

    private string? LossNow { get; init; }

    private string UndoCommand => _whole.Request is UndoableRequest ? ", with Undo-DrRun" : "";

    private string Run
    {
        get
        {
            var nodes = Plan.Steps.Select(step => step.Node).OfType<string>().Distinct().ToList();
            var where = nodes.Count == 0 ? "" : $", on {NameList.Of(nodes, MostNodes)}";
            var time = Plan.Expected is { } total ? $"; about {Ages.Text(total)} {Measured}" : "";
            return $"{Plan.Id}{where}{time}";
        }
    }

    /// <summary>The summary of a plan that has not run yet.</summary>
    public static PlanSummary Of(DrPlan plan)
    {
        ArgumentNullException.ThrowIfNull(plan);
        return new(plan, plan, isPastReturn: false);
    }

    /// <summary>The summary of what is left of a run.</summary>
    internal static PlanSummary OfRest(RunHistory history, string? loss)
    {
        var plan = history.Plan;
        var rest = plan with { Title = $"Resume run {plan.Id}: {plan.Title}", Steps = [.. history.StepsLeft] };
        return new(plan, rest, history.PastReturn is not null) { LossNow = loss };
    }

    private string DowntimeOf(PlanOutline outline)
    {
        if (outline.Down is not ({ } first, { } last))
        {
            return outline.Downtime;
        }

        var down = _whole.Steps.SkipWhile(step => step.Id != first.Id).Reverse()
            .SkipWhile(step => step.Id != last.Id).Reverse().Where(IsLeft).ToList();
        var estimate = (_whole with { Steps = down }).Expected is { } expected
            ? $"about {Ages.Text(expected)} {Measured}"
            : "not measured here yet";
        var isAnswered = _whole.Steps.Any(step => step.Asks && !IsLeft(step));
        return down switch
        {
            [] => "no further downtime: that part of the run is done",
            _ when IsLeft(first) && isAnswered && outline.DowntimeAfterYes is { } text => $"{text}; {estimate}",
            _ when IsLeft(first) => $"{outline.Downtime}; {estimate}",
            _ => $"the outage has begun, and lasts until the run is resumed; after that: {estimate}",
        };
    }

    private bool IsLeft(DrPlanStep step) => Plan.Steps.Any(left => left.Id == step.Id);

    // Steps before the first named phase belong to it.
    private IEnumerable<(string Name, IReadOnlyList<DrPlanStep> Steps)> Split()
    {
        List<DrPlanStep> steps = [.. _whole.Steps];
        var starts = (_outline?.Phases ?? []).Select(phase => (phase.Name, Index: steps.FindIndex(phase.Begins)))
            .Where(start => start.Index >= 0).OrderBy(start => start.Index)
            .DefaultIfEmpty((Name: _whole.Title, Index: 0)).ToList();
        return from index in Enumerable.Range(0, steps.Count)
               where IsLeft(steps[index])
               group steps[index] by starts.LastOrDefault(start => start.Index <= index, starts[0]).Name into phase
               select (phase.Key, (IReadOnlyList<DrPlanStep>)[.. phase]);
    }
}
