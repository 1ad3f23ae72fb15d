using ZabbixDR.Engine.Deployment;
using ZabbixDR.Engine.Files;
using ZabbixDR.Engine.Nodes;
using ZabbixDR.Engine.Runs.Plans;
using JournalCopy = (
    string Run,
    string Place,
    System.Collections.Generic.IReadOnlyList<ZabbixDR.Engine.Runs.Journals.JournalLine> Lines);

namespace ZabbixDR.Engine.Runs.Journals;

/// <summary>The runs of a deployment, from their journals on this machine and on the nodes.</summary>
public static class KnownRuns
{
    /// <summary>
    /// Lists the deployment's runs, newest first, from the journals on this machine and on all nodes that answer.
    /// </summary>
    /// <returns>The runs, and the errors of nodes that could not be read.</returns>
    public static async Task<(IReadOnlyList<DrRun> Runs, IReadOnlyList<DrException> Failures)> ListAsync(
        DeploymentSession deployment, CancellationToken cancellation)
    {
        var (histories, failures) = await ReadAsync(deployment, cancellation).ConfigureAwait(false);
        return ([.. histories.Select(history => history.Describe()).OrderByDescending(run => run.StartedAt)], failures);
    }

    /// <summary>Lists the runs that have a journal on this machine, newest first. Asks no node.</summary>
    public static IEnumerable<DrRun> ListHere(DrTopology topology) =>
        Merge(CopiesHere(StateFiles.Runs, []), topology).Select(history => history.Describe())
            .OrderByDescending(run => run.StartedAt);

    /// <summary>Reads the journals of the deployment's runs and merges the copies of each.</summary>
    /// <returns>The runs, and the errors of nodes that could not be read.</returns>
    internal static async Task<(IReadOnlyList<RunHistory> Histories, IReadOnlyList<DrException> Failures)> ReadAsync(
        DeploymentSession deployment, CancellationToken cancellation, IEnumerable<INode>? nodes = null)
    {
        var failures = new List<DrException>();
        var copies = CopiesHere(deployment.Journals, failures).ToList();
        nodes ??= deployment.Nodes.All;
        var remote = nodes.ForEachAsync(RunJournals.ReadOnAsync, NodeFanOut.DefaultThrottleLimit, cancellation);
        await foreach (var outcome in remote.ConfigureAwait(false))
        {
            if (outcome.Failure is { } failure)
            {
                failures.Add(failure);
            }
            else
            {
                copies.AddRange(outcome.Value!.Select(journal => (journal.Run, outcome.Node.Name, journal.Lines)));
            }
        }

        var histories = Merge(copies, deployment.Topology);
        failures.AddRange(
            from history in histories from node in history.DisputedBy select JournalDisputed(history, node));
        return (histories, failures);
    }

    private static IEnumerable<JournalCopy> CopiesHere(ILineFiles journals, ICollection<DrException> failures) =>
        RunJournals.ReadHere(journals, failures).Select(journal => (journal.Run, RunHistory.Here, journal.Lines));

    private static List<RunHistory> Merge(IEnumerable<JournalCopy> copies, DrTopology topology)
    {
        var deployment = DeploymentIdentity.Of(topology);
        var histories = copies.GroupBy(copy => copy.Run, StringComparer.Ordinal)
            .Select(run => RunHistory.Merge(run.Select(copy => (copy.Place, copy.Lines))))
            .OfType<RunHistory>()
            .Where(history => DeploymentIdentity.Of(history.Plan).IsSameAs(deployment))
            .ToList();
        RunSuccession.Relate(histories);
        return histories;
    }

    /// <error>A copy of the journal has a different plan from the other copies, and was ignored.</error>
    private static DrException JournalDisputed(RunHistory history, string node) => DrException.Of(
        DrErrorKind.InvalidData,
        node,
        $"Reading the journal of run {history.Plan.Id}",
        $"the copy there has a different plan from the copies on {string.Join(", ", history.FoundAt)}",
        "The copy was ignored. The module never changes a plan: check who can write files on that node.");

    /// <summary>The error for an id that no run has.</summary>
    /// <error>Neither the management host nor a node that answers has the run's journal.</error>
    public static DrException RunNotFound(string run) => DrException.Of(
        DrErrorKind.NotFound,
        null,
        $"Looking for the run {run}",
        "neither the management host nor a node that answers has its journal",
        "Get-DrRun lists the known runs.");
}
