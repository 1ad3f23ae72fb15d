using ZabbixDR.Engine.Runs.Journals;

namespace ZabbixDR.Completers;

/// <summary>
/// Completes the ids of runs: of those with a journal on this machine, and of those that a command returned.
/// </summary>
public sealed class RunCompleter : SeenCompleter<DrRun>
{
    /// <inheritdoc/>
    protected override IEnumerable<(string Name, string Tip)> Choices(DrTopology? topology) => topology is null
        ? []
        : KnownRuns.ListHere(topology)
            .Select(one => (one.Id, one.Run is { } run ? $"{run.Status}: {run.Title}" : one.Title))
            .Concat(base.Choices(topology)).DistinctBy(run => run.Item1);
}
