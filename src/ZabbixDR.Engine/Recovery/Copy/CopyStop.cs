using ZabbixDR.Engine.Recovery.Targets;

namespace ZabbixDR.Engine.Recovery.Copy;

/// <summary>A point at which a copy is read.</summary>
/// <param name="Path">The backup set that leads there.</param>
/// <param name="Target">The point.</param>
/// <param name="Scripts">
/// Scripts for psql whose output is kept. They may run on a standby, so they must write nothing. Without any, the copy
/// is promoted, and keeps running for its caller.
/// </param>
internal sealed record CopyStop(RecoveryPath Path, RecoveryTarget Target, params IReadOnlyList<string> Scripts)
{
    /// <summary>The name of the file in the copy's directory that gets the output of a script.</summary>
    public string OutputOf(int script) => $"rows.{Target.Value}.{(Target.IsExclusive ? "before" : "after")}.{script}";

    /// <summary>Whether an open transaction has locked what the scripts read. A promotion ends it.</summary>
    public bool IsLocked { get; init; }

    public bool SuitsStandby => Scripts.Count > 0 && !IsLocked;
}
