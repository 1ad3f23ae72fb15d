using System.Runtime.CompilerServices;
using ZabbixDR.Engine.Runs.Plans;

namespace ZabbixDR.Engine.Runs.Journals;

/// <summary>The runs of a deployment, from their journals on this machine and on the nodes.</summary>
public static class KnownRuns
{
    /// <summary>
    /// Lists the deployment's runs one by one, newest first, from the journals on this machine and on all nodes that
    /// answer. An error comes as soon as it is known, because a reader may stop after the first run.
    /// </summary>
    /// <param name="choose">Chooses among the ids of all runs, and reports each id that it does not find.</param>
    /// <returns>Each item is either a run, or the error of a node, a journal or an id.</returns>
    public static async IAsyncEnumerable<(DrRun? Run, DrException? Failure)> ListAsync(
        DeploymentSession deployment, Func<IReadOnlyList<string>, Action<string>, IEnumerable<string>> choose,
        [EnumeratorCancellation] CancellationToken cancellation)
    {
        var catalog = await RunCatalog.OpenAsync(deployment, cancellation).ConfigureAwait(false);
        var (unknown, told) = (new List<DrException>(), new HashSet<DrException>());
        var ids = choose([.. catalog.Outlines.Select(run => run.Plan.Id)], id => unknown.Add(RunNotFound(id)));
        var runs = catalog.DescribeEachAsync(catalog.Outlines.IntersectBy(ids, run => run.Plan.Id), cancellation);
        await foreach (var run in runs.ConfigureAwait(false))
        {
            foreach (var failure in Untold())
            {
                yield return (null, failure);
            }

            yield return (run, null);
        }

        foreach (var failure in Untold())
        {
            yield return (null, failure);
        }

        IEnumerable<DrException> Untold() => catalog.Failures.Concat(unknown).Where(told.Add);
    }

    /// <summary>
    /// Lists the runs that have a journal on this machine, newest first. Asks no node. Only the newest ten are read
    /// whole, and the others have no description.
    /// </summary>
    public static IEnumerable<(string Id, string Title, DrRun? Run)> ListHere(DrTopology topology)
    {
        const int Described = 10;
        var catalog = OpenHere(StateFiles.Runs, DeploymentIdentity.Of(topology));
        var newest = catalog.DescribeAsync(catalog.Outlines.Take(Described), CancellationToken.None)
            .GetAwaiter().GetResult();
        return catalog.Outlines
            .Select(run => (run.Plan.Id, run.Plan.Title, newest.FirstOrDefault(one => one.Id == run.Plan.Id)));
    }

    /// <summary>
    /// The readable runs of any deployment in this user's journals, newest first. Each is read when it is reached.
    /// </summary>
    /// <param name="isWanted">Chooses by the outline, which has no steps.</param>
    internal static IEnumerable<RunHistory> ReadHere(ILineFiles journals, Func<RunHistory, bool> isWanted)
    {
        var catalog = OpenHere(journals, null);
        return catalog.Outlines.Where(isWanted)
            .Select(run => catalog.ReadOneAsync(run, CancellationToken.None).GetAwaiter().GetResult())
            .OfType<RunHistory>();
    }

    /// <summary>Reads some of the deployment's runs, as <see cref="RunCatalog.ReadAsync"/> does.</summary>
    /// <param name="nodes">The nodes to ask. Default: all.</param>
    /// <param name="choose">Chooses among <see cref="RunCatalog.Outlines"/>. Default: all.</param>
    /// <returns>The runs, and the errors of nodes and journals that could not be read.</returns>
    internal static async Task<(IReadOnlyList<RunHistory> Histories, IReadOnlyList<DrException> Failures)> ReadAsync(
        DeploymentSession deployment, CancellationToken cancellation, IEnumerable<INode>? nodes = null,
        Func<IReadOnlyList<RunHistory>, IEnumerable<RunHistory>>? choose = null)
    {
        var catalog = await RunCatalog.OpenAsync(deployment, cancellation, nodes).ConfigureAwait(false);
        var chosen = choose?.Invoke(catalog.Outlines) ?? catalog.Outlines;
        return (await catalog.ReadAsync(chosen, cancellation).ConfigureAwait(false), catalog.Failures);
    }

    /// <summary>Chooses the run with an id.</summary>
    internal static Func<IReadOnlyList<RunHistory>, IEnumerable<RunHistory>> Named(string run) =>
        all => all.Where(one => one.Plan.Id == run);

    private static RunCatalog OpenHere(ILineFiles journals, DeploymentIdentity? deployment) =>
        RunCatalog.OpenAsync(journals, deployment, [], CancellationToken.None).GetAwaiter().GetResult();

    /// <error>A copy of the journal has a different plan from the other copies, and was ignored.</error>
    internal static DrException JournalDisputed(RunHistory history, string node) => DrException.Of(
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
