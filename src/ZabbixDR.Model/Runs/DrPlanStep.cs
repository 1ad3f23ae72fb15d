namespace ZabbixDR;

/// <summary>A step of a plan.</summary>
[TypeData(nameof(Id), nameof(Node), nameof(What), nameof(Commands))]
public record DrPlanStep
{
    /// <summary>The name of the step, unique in the plan: letters, digits and hyphens.</summary>
    public required string Id { get; init; }

    /// <summary>The node on which the step works; null if it works on a service of several nodes.</summary>
    public string? Node { get; init; }

    /// <summary>A description of the step.</summary>
    public required string What { get; init; }

    /// <summary>The reason for the step, and for its place in the plan.</summary>
    public required string Why { get; init; }

    /// <summary>The exact commands on the node, or the request to a service.</summary>
    public IReadOnlyList<string> Commands { get => field.Listed(); init; } = [];

    /// <summary>
    /// True if the step removes something that is in use: a service, or the location of data. Such a step is never
    /// repeated without a check.
    /// </summary>
    public bool Destructive { get; init; }

    /// <summary>
    /// True if the step changes nothing that is in use. A run that ends before any other step has begun releases the
    /// lock.
    /// </summary>
    public bool Preparatory { get; init; }

    /// <summary>True if the step asks the user whether the run continues.</summary>
    public bool Asks { get; init; }

    /// <summary>True if the run cannot be undone after this step has begun.</summary>
    public bool PointOfNoReturn { get; init; }

    /// <summary>
    /// True if the run continues without the step while its node does not answer. <c>Resume-DrRun</c> does it later.
    /// </summary>
    public bool MayWait { get; init; }

    /// <summary>
    /// True if the step does not wait for the steps before it on other nodes. This lets several nodes work in parallel.
    /// </summary>
    public bool Parallel { get; init; }

    /// <summary>
    /// The number of the step's lane, from 1; null if it has none. Consecutive lanes with rising numbers run at the
    /// same time. The step after them waits for all of them.
    /// </summary>
    public int? Lane { get; init; }

    /// <summary>True if the step can be repeated safely after a failure.</summary>
    public bool Idempotent { get; init; }

    /// <summary>
    /// The postcondition: how the run verifies that the step is done. It checks this before the step, to skip what is
    /// already done, and after it.
    /// </summary>
    public required string Proof { get; init; }

    /// <summary>How to undo the step, or why this is not needed.</summary>
    public required string Undo { get; init; }

    /// <summary>The maximum time without progress.</summary>
    public required TimeSpan TimeLimit { get; init; }

    /// <summary>
    /// The median duration of such steps in the last 5 successful runs, from this user's journals on the management
    /// host; null if there are none. It is not scaled: with more data, the step takes longer.
    /// </summary>
    public TimeSpan? Expected { get; init; }
}
