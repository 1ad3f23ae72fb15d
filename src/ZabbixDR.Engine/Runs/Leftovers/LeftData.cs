using ZabbixDR.Engine.Runs.Journals;

namespace ZabbixDR.Engine.Runs.Leftovers;

/// <summary>The state in which a run has left the data of a service.</summary>
internal sealed record LeftData(RunHistory Run, LeftDataKind Kind, string? Path = null)
{
    public override string ToString() => Kind switch
    {
        LeftDataKind.Copy => $"run {Run.Plan.Id} has left a copy in {Path}",
        LeftDataKind.Moved => $"run {Run.Plan.Id} has moved its data to {Path}",
        LeftDataKind.Outdated => $"its data is from before run {Run.Plan.Id}",
        LeftDataKind.HalfRestored => $"run {Run.Plan.Id} has left its data half restored",
        _ => $"run {Run.Plan.Id} has left its rebuild half done",
    };
}

/// <summary>In rising order of what is lost.</summary>
internal enum LeftDataKind
{
    /// <summary>The data is intact, and a restored copy lies beside it.</summary>
    Copy,

    /// <summary>The data is intact, under another name.</summary>
    Moved,

    /// <summary>The cluster may have continued on other data. This one may follow, but must not lead.</summary>
    Outdated,

    /// <summary>The data directory has only what came from a backup, and has never served.</summary>
    HalfRestored,

    /// <summary>The host is new, and may lack its files and settings too.</summary>
    HalfRebuilt,
}
