namespace ZabbixDR.Engine.Store;

/// <summary>The result of the retention rules.</summary>
/// <param name="Removable">The files to remove, the oldest first in each place.</param>
/// <param name="Spared">The selected files that stay because a recovery may need them.</param>
/// <param name="Failures">Why nothing is removed in a place, and the selected files that are not there.</param>
public sealed record RetentionResult<T>(
    IReadOnlyList<T> Removable, IReadOnlyList<T> Spared, IReadOnlyList<DrException> Failures);
