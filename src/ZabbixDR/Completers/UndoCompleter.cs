using ZabbixDR.Engine.Runs.Journals;

namespace ZabbixDR.Completers;

/// <summary>Completes the ids of the runs that can be undone, of those with a journal on this machine.</summary>
public sealed class UndoCompleter : NameCompleter
{
    /// <inheritdoc/>
    protected override IEnumerable<(string Name, string Tip)> Choices(DrTopology? topology) => topology is null
        ? []
        : KnownRuns.ListHere(topology).Where(run => run.CanUndo).Select(run => (run.Id, $"{run.Status}: {run.Title}"));
}
