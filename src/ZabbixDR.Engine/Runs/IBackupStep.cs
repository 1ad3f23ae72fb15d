using ZabbixDR.Engine.Runs.Journals;

namespace ZabbixDR.Engine.Runs;

/// <summary>A step that takes a backup. After the point of no return, the service does not depend on it.</summary>
internal interface IBackupStep
{
    /// <summary>The backup that a run lacks after its end; null if this step has taken it.</summary>
    DueBackup? DueAfter(RunHistory history);
}
