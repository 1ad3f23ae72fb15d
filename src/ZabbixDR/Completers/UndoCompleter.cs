using ZabbixDR.Engine.Runs.Journals;

namespace ZabbixDR.Completers;

/// <summary>Completes the ids of the runs that can be undone, of the newest with a journal on this machine.</summary>
public sealed class UndoCompleter : NameCompleter
{
    /// <inheritdoc/>
    protected override IEnumerable<(string Name, string Tip)> Choices(DrTopology? topology) => topology is null
        ? []
        : KnownRuns.ListHere(topology).Select(one => one.Run).OfType<DrRun>().Where(run => run.CanUndo)
            .Select(run => (run.Id, $"{run.Status}: {run.Title}"));
}
