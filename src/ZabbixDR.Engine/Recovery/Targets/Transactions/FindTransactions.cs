using System.Runtime.CompilerServices;
using System.Threading.Channels;
using ZabbixDR.Engine.Backups;
using ZabbixDR.Engine.Deployment;
using ZabbixDR.Engine.Nodes;
using ZabbixDR.Engine.Nodes.Probes;
using ZabbixDR.Engine.Topology;

namespace ZabbixDR.Engine.Recovery.Targets.Transactions;

/// <summary>
/// Finds the transactions that were committed in a period, and what they changed, in the archived WAL.
/// </summary>
public static class FindTransactions
{
    private const string Searching = "Searching for transactions";

    /// <summary>Finds the transactions, in the order of the WAL. A recovery replays them in the same order.</summary>
    /// <param name="deployment">The deployment.</param>
    /// <param name="search">The criteria.</param>
    /// <param name="progress">Receives the progress.</param>
    /// <param name="messages">Receives a warning for each part of the period that the WAL does not cover.</param>
    /// <param name="cancellation">Cancels the search. Leaving the enumeration does the same.</param>
    /// <exception cref="DrException">
    /// <c>SpanEmpty</c>, <c>WalNotArchived</c>, <c>WalUnreadable</c>, <c>WalDumpMissing</c>,
    /// <c>PostgresNodeMissing</c>, those of <see cref="RelationNames.OfAsync"/>, of <see cref="ReadBackups"/> and of
    /// <see cref="INode"/>.
    /// </exception>
    public static async IAsyncEnumerable<PgWalTransaction> RunAsync(
        DeploymentSession deployment,
        TransactionSearch search,
        IProgress<OperationProgress>? progress,
        IProgress<OperationMessage>? messages,
        [EnumeratorCancellation] CancellationToken cancellation)
    {
        if (search.Before <= search.After)
        {
            throw SpanEmpty(search);
        }

        var postgres = deployment.Postgres;
        progress?.Report(new OperationProgress("reading the archive listings"));
        var limit = search.TimeLimit < ReadRepositories.DefaultTimeLimit
            ? search.TimeLimit
            : ReadRepositories.DefaultTimeLimit;
        var read = await ReadRepositories.RunAsync(deployment, search.Repository, limit, cancellation)
            .ConfigureAwait(false);
        var wal = Choose(read, search);
        foreach (var failure in read.Failures)
        {
            messages?.Report(new OperationMessage(IsWarning: true, failure.Message));
        }

        var (node, bin) = await NodeAsync(deployment, search, read, cancellation).ConfigureAwait(false);
        var settings = deployment.Topology.Postgres!;
        var older = search.NamesFrom is { } drill
            ? await RelationNames.OfAsync(drill, settings, deployment.Nodes, cancellation).ConfigureAwait(false)
            : null;
        var names = await RelationNames.OpenAsync(postgres, read.Node!, older, messages, cancellation)
            .ConfigureAwait(false);
        var gaps = new SpanGaps(search, wal, messages);
        var fetch = deployment.PgBackRest.FetchSegmentCommand(node, wal.Repository);
        var total = (double)wal.Stretches.Sum(stretch => stretch.Count);
        var done = 0L;
        for (var index = 0; index < wal.Stretches.Count && !gaps.IsBehind; index++)
        {
            var stretch = wal.Stretches[index];
            var command = WalDumpScript.Command(stretch, search, bin, fetch, settings.User);
            await foreach (var line in LinesAsync(node, command, cancellation).ConfigureAwait(false))
            {
                switch (WalDumpLine.Read(line))
                {
                    case WalDumpLine.Found found:
                        var transaction = await TransactionReport.MakeAsync(
                            found.Transaction, wal.Path.Timeline, names, cancellation).ConfigureAwait(false);
                        if (Matches(transaction, search))
                        {
                            yield return transaction;
                        }

                        break;
                    case WalDumpLine.Progressed { Segments: var count }:
                        var segment = wal.Name(stretch.First + count - 1);
                        progress?.Report(new OperationProgress($"reading {segment}", (done + count) / total));
                        break;
                    case WalDumpLine.Complained complaint:
                        gaps.Unreadable(complaint);
                        break;
                    case WalDumpLine.Ended ended:
                        gaps.Seen(index, ended);
                        break;
                }
            }

            done += stretch.Count;
        }

        if (!gaps.IsBehind)
        {
            var (status, _) = await DrException.TryAsync(() => postgres.GetStatusAsync(read.Node!, cancellation))
                .ConfigureAwait(false);
            gaps.NotArchived(status, read.Node!.Name);
        }
    }

    // Dropped or emptied relations always match. Otherwise the number of changed rows decides.
    private static bool Matches(PgWalTransaction transaction, TransactionSearch search)
    {
        var changed = transaction.Inserted + transaction.Updated + transaction.Deleted;
        return transaction.IsDestructive
            || transaction.Deleted >= Math.Max(1, search.MinimumRows)
            || (search.All && changed >= search.MinimumRows);
    }

    private static WalToRead Choose(RepositoriesRead read, TransactionSearch search)
    {
        var found = read.Repositories
            .Select(content => WalToRead.Find(content, search.Timeline, read.Cluster, search.After))
            .OfType<WalToRead>()
            .OrderBy(wal => wal.Stretches.Count == 0)
            .ThenBy(wal => wal.BeginsThere)
            .ThenBy(wal => wal.Missing)
            .ThenByDescending(wal => wal.Stretches is [.., var last] ? last.Last : 0)
            .ThenBy(wal => wal.Repository);
        return found.FirstOrDefault() ?? throw (read.Failures is [var failure, ..] ? failure : WalNotArchived(search));
    }

    private static async Task<(INode Node, string Bin)> NodeAsync(
        DeploymentSession deployment, TransactionSearch search, RepositoriesRead read, CancellationToken cancellation)
    {
        var candidates = Candidates(deployment, search, read.Node!);
        if (candidates.FirstOrDefault(node => !node.Definition.Roles.Contains(NodeRole.Postgres)) is { } wrong)
        {
            throw PostgresNodeMissing(wrong);
        }

        var outcomes = await FirstAnswer.AskAsync(
            candidates, NodePlatform.ReadAsync, _ => true, TimeSpan.Zero, cancellation).ConfigureAwait(false);
        var answered = outcomes.FirstOrDefault(outcome => outcome.Value is not null) ?? throw outcomes[0].Failure!;
        return (answered.Node, new NodePaths(deployment.Topology, answered.Value!).PostgresBinDirectory!);
    }

    private static IReadOnlyList<INode> Candidates(DeploymentSession deployment, TransactionSearch search, INode reader)
    {
        if (search.Node is { } name)
        {
            return [deployment.Nodes.Get(name)];
        }

        return reader.Definition.Roles.Contains(NodeRole.Postgres)
            ? [reader]
            : deployment.Nodes.With(NodeRole.Postgres);
    }

    private static async IAsyncEnumerable<string> LinesAsync(
        INode node, ObservingCommand command, [EnumeratorCancellation] CancellationToken cancellation)
    {
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        var lines = Channel.CreateUnbounded<string>(new UnboundedChannelOptions { SingleReader = true });
        var run = RunAsync();
        try
        {
            await foreach (var line in lines.Reader.ReadAllAsync(cancellation).ConfigureAwait(false))
            {
                yield return line;
            }
        }
        finally
        {
            await stop.CancelAsync().ConfigureAwait(false);
            await run.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        async Task RunAsync()
        {
            try
            {
                var result = await node.RunAsync(command, line => lines.Writer.TryWrite(line), stop.Token)
                    .ConfigureAwait(false);
                lines.Writer.TryComplete(result.ExitCode switch
                {
                    WalDumpScript.NotFetched => WalUnreadable(node, result.Error.Trim()),
                    WalDumpScript.NoProgram => WalDumpMissing(node, result.Error.Trim()),
                    _ => null,
                });
            }
            catch (Exception error) when (error is DrException or OperationCanceledException)
            {
                lines.Writer.TryComplete(error);
            }
        }
    }

    /// <error>-Before is not later than -After.</error>
    private static DrException SpanEmpty(TransactionSearch search) => DrException.Of(
        DrErrorKind.InvalidInput,
        null,
        Searching,
        $"the end of the period, {search.Before:u}, is not after its start, {search.After:u}",
        "Specify the earlier time with -After and the later one with -Before.");

    /// <error>The node that should read the WAL does not have the role postgres.</error>
    private static DrException PostgresNodeMissing(INode node) => DrException.Of(
        DrErrorKind.InvalidInput,
        node.Name,
        Searching,
        "the node does not have the role postgres, so it has neither PostgreSQL's programs nor its archive",
        "Specify a node with that role with -Node.");

    /// <error>No repository has WAL, or none has WAL of this timeline.</error>
    private static DrException WalNotArchived(TransactionSearch search) => DrException.Of(
        DrErrorKind.NotFound,
        null,
        Searching,
        search.Timeline is { } timeline ? $"no repository has WAL of timeline {timeline}" : "no repository has WAL",
        "Get-PgRecoveryWindow lists the timelines, and Test-PgBackRestRepository shows what is missing.");

    /// <error>A WAL segment could not be fetched from the archive.</error>
    private static DrException WalUnreadable(INode node, string text) => DrException.Of(
        DrErrorKind.Remote,
        node.Name,
        "Fetching WAL from the archive",
        text.Length == 0 ? "the command failed without an error message" : text,
        "Check whether the segment has expired meanwhile or is damaged (Test-PgBackRestRepository -Full), "
            + "and whether /var/tmp has space for two segments.");

    /// <error>pg_waldump was not found on the node.</error>
    private static DrException WalDumpMissing(INode node, string text) => DrException.Of(
        DrErrorKind.Precondition,
        node.Name,
        "Reading WAL",
        text,
        "Install PostgreSQL's server package there, correct postgres.version or postgres.binDirectory in the topology "
            + "file, or specify another node with -Node.");
}
