namespace ZabbixDR.Engine.Configuration.Store;

/// <summary>The result of the retention rules.</summary>
/// <param name="Removable">The archives to remove.</param>
/// <param name="Spared">
/// The selected archives that stay: the newest complete and the newest usable one of their place, and those that have a
/// main file which newer ones lack.
/// </param>
/// <param name="Failures">Why nothing is removed in a place, and the selected archives that are not there.</param>
public sealed record ConfigurationRetentionResult(
    IReadOnlyList<DrConfigurationBackup> Removable,
    IReadOnlyList<DrConfigurationBackup> Spared,
    IReadOnlyList<DrException> Failures);
