namespace ZabbixDR.Engine.Schedules.Windows;

/// <summary>What the Task Scheduler says about a task.</summary>
/// <param name="Xml">Its definition, as the Task Scheduler has rewritten it.</param>
/// <param name="IsEnabled">Whether it will be started.</param>
/// <param name="IsRunning">Whether it runs now.</param>
/// <param name="LastRun">The last start; null if there was none.</param>
/// <param name="LastResult">The exit code of the last run, or the reason why it did not start or end.</param>
/// <param name="NextRun">The next start; null if there is none.</param>
internal sealed record RegisteredTask(
    string Xml, bool IsEnabled, bool IsRunning, DateTimeOffset? LastRun, int LastResult, DateTimeOffset? NextRun);
