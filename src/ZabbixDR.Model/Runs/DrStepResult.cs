namespace ZabbixDR;

/// <summary>The state of a step in a run.</summary>
[TypeData(nameof(Number), nameof(Step), nameof(Status), nameof(Detail))]
public sealed record DrStepResult
{
    /// <summary>The id of the run.</summary>
    public required string Run { get; init; }

    /// <summary>The position of the step, from 1.</summary>
    public required int Number { get; init; }

    /// <summary>The number of steps in the run.</summary>
    public required int Of { get; init; }

    /// <summary>The name of the step.</summary>
    public required string Step { get; init; }

    /// <summary>The node on which the step works; null if it works on a service of several nodes.</summary>
    public string? Node { get; init; }

    /// <summary>A description of the step.</summary>
    public required string What { get; init; }

    /// <summary>The state of the step.</summary>
    public required DrStepStatus Status { get; init; }

    /// <summary>What was observed, or how the step failed; null if it has not begun.</summary>
    public string? Detail { get; init; }

    /// <summary>Observed values by name, if the result of the run needs them.</summary>
    public IReadOnlyDictionary<string, string> Facts { get; init => field = value.Listed(); } =
        new ValueDictionary<string>();

    /// <summary>
    /// The expected duration of this and the following steps, as far as it is known; null if it is not known for any of
    /// them.
    /// </summary>
    public TimeSpan? Remaining { get; init; }

    /// <summary>The duration of the step, without the wait for an answer; null if it has not ended.</summary>
    public TimeSpan? Elapsed { get; init; }

    /// <inheritdoc/>
    public override string ToString() => $"{Step} ({Status})";
}
