namespace ZabbixDR.Engine.Runs.Leftovers;

/// <summary>A unit that cannot start, because a run has blocked it. The run is null if the file names none.</summary>
internal sealed record UnitBlock(string Node, NodeRole Role, string Unit, string? Run)
{
    public LeftData? Data { get; init; }

    public override string ToString() =>
        $"{Unit} on {Node} is blocked by {(Run is null ? "a run" : $"run {Run}")}{(Data is null ? "" : $"; {Data}")}";
}
