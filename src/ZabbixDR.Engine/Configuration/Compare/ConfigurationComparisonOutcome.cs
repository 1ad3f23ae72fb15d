namespace ZabbixDR.Engine.Configuration.Compare;

/// <summary>The outcome of a comparison.</summary>
/// <param name="Differences">What differs, by node and path.</param>
/// <param name="Failures">One failure for each node that could not be compared.</param>
public sealed record ConfigurationComparisonOutcome(
    IReadOnlyList<DrConfigurationDifference> Differences, IReadOnlyList<DrException> Failures);
