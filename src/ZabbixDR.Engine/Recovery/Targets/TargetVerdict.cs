namespace ZabbixDR.Engine.Recovery.Targets;

/// <summary>Whether a target can be reached.</summary>
/// <param name="Target">The verdict.</param>
/// <param name="Failures">One for each repository that could not be read.</param>
public sealed record TargetVerdict(PgRecoveryTarget Target, IReadOnlyList<DrException> Failures);
