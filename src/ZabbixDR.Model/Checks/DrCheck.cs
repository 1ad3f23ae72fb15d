namespace ZabbixDR;

/// <summary>The result of a check. All Test- and Debug- cmdlets for the deployment return it.</summary>
[TypeData(nameof(Id), nameof(Node), nameof(Status), nameof(Finding), nameof(Remediation), SerializationDepth = 2)]
public record DrCheck
{
    /// <summary>
    /// The stable id of the check, such as <c>backup.age</c>. Debug-DrDeployment adds the fault, as in
    /// <c>s3.bucket-missing</c>.
    /// </summary>
    public required string Id { get; init; }

    /// <summary>
    /// The number of results that this check had in its run of Test-DrReadiness; null for other commands. Send-DrMetric
    /// uses it to detect whether a filter has removed some.
    /// </summary>
    public int? ResultCount { get; init; }

    /// <summary>A sentence that says what must be true; null if there is none.</summary>
    public string? Title { get; init; }

    /// <summary>The node; null if the check is not about one node.</summary>
    public string? Node { get; init; }

    /// <summary>The status.</summary>
    public required CheckStatus Status { get; init; }

    /// <summary>What was found, and for every status but Pass the reason.</summary>
    public required string Finding { get; init; }

    /// <summary>The expected value; null if there is none.</summary>
    public string? Expected { get; init; }

    /// <summary>The actual value; null if it could not be read.</summary>
    public string? Actual { get; init; }

    /// <summary>What to do; null if nothing is needed.</summary>
    public string? Remediation { get; init; }

    /// <summary>The id of the check that found the cause: fix that one first. Null if not known.</summary>
    public string? CausedBy { get; init; }

    /// <summary>Why a node could not be examined; null if the result has another cause.</summary>
    public CheckCause? Cause { get; init; }

    /// <summary>The node that <see cref="Cause"/> is about. It can differ from <see cref="Node"/>.</summary>
    public string? CauseNode { get; init; }

    /// <summary>What was checked, each with its result. Only Debug-DrDeployment sets it.</summary>
    public IReadOnlyList<string> Evidence { get => field.Listed(); init; } = [];

    /// <summary>The duration of the check; zero if it was not measured.</summary>
    public TimeSpan Duration { get; init; }

    /// <summary>
    /// Whether the topology accepts this finding now. It keeps its status, but does not count for the verdict.
    /// </summary>
    public bool IsAccepted { get; init; }

    /// <summary>
    /// Whether this is a warning that counts as a failure, by readiness.failOnWarning of the topology. In a summary,
    /// it has the status Fail.
    /// </summary>
    public bool CountsAsFail { get; init; }

    /// <summary>
    /// The reason why the finding was accepted, even if the acceptance has expired; null if there is none.
    /// </summary>
    public string? AcceptedReason { get; init; }

    /// <summary>The last second of the acceptance, in UTC, even if it has expired; null if there is none.</summary>
    public DateTimeOffset? AcceptedUntil { get; init; }

    /// <summary>What the node cannot do if this result is a failure. Test-DrSurvival counts it into a loss.</summary>
    internal Capability? Verifies { get; init; }

    /// <summary>The error of the program that has failed, in its own words; null if there is none.</summary>
    internal string? ProgramError { get; init; }

    /// <summary>The cmdlet that cures the error behind this result; null if it names none.</summary>
    internal string? AdvisedCmdlet { get; init; }

    /// <summary>Whether Test-DrSurvival ignores an Error: its subject is optional, or known to be down.</summary>
    internal bool LeavesNoDoubt { get; init; }

    /// <inheritdoc/>
    public sealed override string ToString() => $"{Status} {Id}{(Node is null ? "" : $" on {Node}")}: {Finding}";
}
