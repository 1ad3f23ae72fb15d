using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using ZabbixDR.Engine.Runs.Plans;
using JournalCopy = (
    string Place,
    System.Collections.Generic.IReadOnlyList<ZabbixDR.Engine.Runs.Journals.JournalLine> Lines);

namespace ZabbixDR.Engine.Runs.Journals;

/// <summary>
/// The runs that have a journal on this machine or on some nodes. It holds the outline of each run, and reads a whole
/// journal only when it is asked for. It serves one caller at a time.
/// </summary>
internal sealed class RunCatalog
{
    private readonly ILineFiles _here;
    private readonly DeploymentIdentity? _deployment;
    private readonly List<INode> _nodes;
    private readonly HashSet<(string Run, string Place)> _copies = [];
    private readonly Dictionary<string, string> _files = new(StringComparer.Ordinal);
    private readonly Dictionary<string, RunEffect?> _effects = new(StringComparer.Ordinal);
    private readonly ConcurrentQueue<DrException> _failures = new();

    private RunCatalog(ILineFiles here, DeploymentIdentity? deployment, IEnumerable<INode> nodes) =>
        (_here, _deployment, _nodes) = (here, deployment, [.. nodes]);

    /// <summary>The runs without their steps (<see cref="JournalOutline"/>), the newest first.</summary>
    public IReadOnlyList<RunHistory> Outlines { get; private set; } = [];

    /// <summary>The errors of the nodes and journals that could not be read so far.</summary>
    public IReadOnlyList<DrException> Failures => [.. _failures.DistinctBy(failure => failure.Message)];

    /// <summary>Reads the outlines of a deployment's runs, from this machine and the nodes (default: all).</summary>
    public static Task<RunCatalog> OpenAsync(
        DeploymentSession deployment, CancellationToken cancellation, IEnumerable<INode>? nodes = null) =>
        OpenAsync(
            deployment.Journals, DeploymentIdentity.Of(deployment.Topology), nodes ?? deployment.Nodes.All,
            cancellation);

    /// <summary>The same for given places. Without nodes, every task of the catalog is complete at once.</summary>
    /// <param name="here">The journals of this machine.</param>
    /// <param name="deployment">The deployment; null for the runs of any.</param>
    /// <param name="nodes">The nodes to ask.</param>
    public static async Task<RunCatalog> OpenAsync(
        ILineFiles here, DeploymentIdentity? deployment, IEnumerable<INode> nodes, CancellationToken cancellation)
    {
        var catalog = new RunCatalog(here, deployment, nodes);
        await catalog.ReadOutlinesAsync(cancellation).ConfigureAwait(false);
        return catalog;
    }

    /// <summary>
    /// Reads some runs whole, with their undos and the runs that they undo, the newest first. Each knows which run has
    /// undone or overtaken it.
    /// </summary>
    public async Task<IReadOnlyList<RunHistory>> ReadAsync(IEnumerable<RunHistory> runs, CancellationToken cancellation)
    {
        var originals = runs.Select(RunSuccession.Original).ToHashSet();
        var read = new List<RunHistory>();
        foreach (var run in Outlines.Where(run => originals.Contains(RunSuccession.Original(run))))
        {
            read.AddRange(await ReadOneAsync(run, cancellation).ConfigureAwait(false) is { } one ? [one] : []);
        }

        await RunSuccession.RelateAsync(read, Outlines, EffectAsync).ConfigureAwait(false);
        return read;

        async Task<RunEffect?> EffectAsync(RunHistory later)
        {
            if (!_effects.ContainsKey(later.Plan.Id))
            {
                await ReadOneAsync(later, cancellation).ConfigureAwait(false);
            }

            return _effects[later.Plan.Id];
        }
    }

    /// <summary>Describes some runs for the user, the newest first.</summary>
    public async Task<IReadOnlyList<DrRun>> DescribeAsync(IEnumerable<RunHistory> runs, CancellationToken cancellation)
    {
        var described = new List<DrRun>();
        await foreach (var run in DescribeEachAsync(runs, cancellation).ConfigureAwait(false))
        {
            described.Add(run);
        }

        return [.. described.OrderByDescending(run => run.StartedAt)];
    }

    /// <summary>Describes runs in the order of <see cref="Outlines"/>, and holds only a few at a time.</summary>
    public async IAsyncEnumerable<DrRun> DescribeEachAsync(
        IEnumerable<RunHistory> runs, [EnumeratorCancellation] CancellationToken cancellation)
    {
        const int AtOnce = 10;
        foreach (var some in runs.Chunk(AtOnce))
        {
            var read = await ReadAsync(some, cancellation).ConfigureAwait(false);
            foreach (var run in read.IntersectBy(some.Select(Id), Id))
            {
                yield return run.Describe();
            }
        }

        static string Id(RunHistory run) => run.Plan.Id;
    }

    /// <summary>Reads a run whole, without its relation to others; null if no copy of its plan can be read.</summary>
    public async Task<RunHistory?> ReadOneAsync(RunHistory outline, CancellationToken cancellation)
    {
        var history = await ReadFilesAsync(_files[outline.Plan.Id], cancellation).ConfigureAwait(false);
        _effects[outline.Plan.Id] = history is null ? null : RunEffect.Of(history);
        return history;
    }

    private async Task<RunHistory?> ReadFilesAsync(string run, CancellationToken cancellation)
    {
        var known = new ConcurrentDictionary<string, JournalLine>(StringComparer.Ordinal);
        using var buffer = new MemoryStream();
        List<JournalCopy> copies = _copies.Contains((run, RunHistory.Here))
            ? [(RunHistory.Here, Try(ReadHere) ?? [])]
            : [];
        var holders = _nodes.FindAll(node => _copies.Contains((run, node.Name)));
        copies.AddRange(await AskAsync(holders, ReadOnAsync, cancellation).ConfigureAwait(false));

        var history = RunHistory.Merge(copies);
        foreach (var node in IsOurs(history) ? history!.DisputedBy : [])
        {
            _failures.Enqueue(KnownRuns.JournalDisputed(history!, node));
        }

        return IsOurs(history) ? history : null;

        IReadOnlyList<JournalLine> ReadHere() =>
            RunJournals.Parse(_here.PathOf(run), null, RunJournals.ReadHere(_here, run, buffer), known);

        async Task<IReadOnlyList<JournalLine>> ReadOnAsync(INode node, CancellationToken stop)
        {
            var path = RunJournals.PathOnNode(run);
            try
            {
                var content = await NodeFiles.ReadAsync(node, path, RunJournals.Largest, stop, user: null)
                    .ConfigureAwait(false);
                return Try(() => RunJournals.Parse(path, node.Name, content, known)) ?? [];
            }
            catch (DrException large) when (large.Id == nameof(NodeFileErrors.NodeFileTooLarge))
            {
                _failures.Enqueue(large);
                return [];
            }
        }
    }

    private async Task ReadOutlinesAsync(CancellationToken cancellation)
    {
        var asking = AskAsync(
            [.. _nodes], (node, stop) => JournalOutline.ReadOnAsync(node, RunJournals.NodeFolder, stop), cancellation);
        using var buffer = new MemoryStream();
        var texts = (Try(() => RunJournals.NamesHere(_here)) ?? []).Select(run => (
            Run: run,
            Place: RunHistory.Here,
            Outline: Try(() => JournalOutline.Of(RunJournals.ReadHere(_here, run, buffer))) ?? "")).ToList();
        foreach (var (node, journals) in await asking.ConfigureAwait(false))
        {
            texts.AddRange(journals.Select(journal => (journal.Run, node, journal.Outline)));
        }

        _copies.UnionWith(texts.Select(copy => (copy.Run, copy.Place)));
        var outlines = new List<RunHistory>();
        var files = texts.GroupBy(copy => copy.Run, copy => (copy.Place, copy.Outline));

        // A user may have copied a journal to another name. The file with the run's own name comes first.
        foreach (var run in files.OrderByDescending(file => RunIdentity.IsId(file.Key)))
        {
            var outline = Merge(run) ?? await ReadFilesAsync(run.Key, cancellation).ConfigureAwait(false);
            if (IsOurs(outline) && _files.TryAdd(outline!.Plan.Id, run.Key))
            {
                outlines.Add(outline);
            }
        }

        RunSuccession.RelateUndos(outlines);
        Outlines = [.. outlines.OrderByDescending(run => run.Lines[0].At)];
    }

    // Null if the outlines do not show the run. The whole journals then do, or have the error with the line's number.
    private static RunHistory? Merge(IEnumerable<(string Place, string Outline)> copies)
    {
        var known = new Dictionary<string, JournalLine>(StringComparer.Ordinal);
        try
        {
            var history = RunHistory.Merge(copies.Select(one => (one.Place, JournalLine.ReadAll(one.Outline, known))));
            return history is { DisputedBy: [] } ? history : null;
        }
        catch (InvalidDataException)
        {
            return null;
        }
    }

    private bool IsOurs(RunHistory? run) =>
        run is not null && (_deployment is null || DeploymentIdentity.Of(run.Plan).IsSameAs(_deployment));

    // A node that has failed is not asked again: each question would cost its time limit.
    private async Task<List<(string Node, T Value)>> AskAsync<T>(
        List<INode> nodes, Func<INode, CancellationToken, Task<T>> ask, CancellationToken cancellation)
    {
        var answers = new List<(string, T)>();
        var outcomes = nodes.ForEachAsync(ask, NodeFanOut.DefaultThrottleLimit, cancellation);
        await foreach (var outcome in outcomes.ConfigureAwait(false))
        {
            if (outcome.Failure is { } failure)
            {
                _failures.Enqueue(failure);
                _nodes.Remove(outcome.Node);
            }
            else
            {
                answers.Add((outcome.Node.Name, outcome.Value!));
            }
        }

        return answers;
    }

    // A newer version of the module may have written a journal. It must not keep the others from being resumed.
    private T? Try<T>(Func<T> read)
        where T : class
    {
        try
        {
            return read();
        }
        catch (DrException failure)
        {
            _failures.Enqueue(failure);
            return null;
        }
    }
}
