using System.Runtime.CompilerServices;
using System.Threading.Channels;
using ZabbixDR.Engine.Backups;
using ZabbixDR.Engine.Nodes.Probes;
using ZabbixDR.Engine.PgBackRest.Repository;
using ZabbixDR.Engine.PgBackRest.Wal;
using ZabbixDR.Engine.Zabbix;

namespace ZabbixDR.Engine.Recovery.Targets.Transactions;

/// <summary>
/// Finds the transactions that were committed in a period, and what they changed, in the archived WAL.
/// </summary>
public static class FindTransactions
{
    private const string Searching = "Searching for transactions";

    /// <summary>Finds the transactions, in the order of the WAL. A recovery replays them in the same order.</summary>
    /// <param name="search">The criteria.</param>
    /// <param name="messages">Receives a warning for what the WAL, the catalog or the audit log does not cover.</param>
    /// <exception cref="DrException">
    /// <c>SpanEmpty</c>, <c>WalNotArchived</c>, <c>WalUnreadable</c>, <c>WalDumpMissing</c>,
    /// <c>PostgresNodeMissing</c>, those of <see cref="RelationNames.OfAsync"/>, of <see cref="ReadBackups"/> and of
    /// <see cref="INode"/>.
    /// </exception>
    public static async Task<IReadOnlyList<PgWalTransaction>> RunAsync(
        DeploymentSession deployment,
        TransactionSearch search,
        IProgress<OperationProgress>? progress,
        IProgress<OperationMessage>? messages,
        CancellationToken cancellation)
    {
        if (search.Before <= search.After)
        {
            throw SpanEmpty(search);
        }

        var postgres = deployment.Postgres;
        if (search.ArchiveWal)
        {
            progress?.Report(new OperationProgress("waiting until the current WAL segment is archived"));
        }

        var isComplete = search.ArchiveWal
            && await SwitchWalSegment.RunAsync(deployment, messages, cancellation).ConfigureAwait(false)
            && search.Timeline is null;
        progress?.Report(new OperationProgress("reading the archive listings"));
        var limit = search.TimeLimit < ReadRepositories.DefaultTimeLimit
            ? search.TimeLimit
            : ReadRepositories.DefaultTimeLimit;
        var scope = new WalScope { Time = search.After.AddMinutes(-2), IsToEnd = true };
        var read = await ReadRepositories.InScopeAsync(
            search.Timeline is null ? scope : null,
            part => ReadRepositories.RunAsync(deployment, search.Repository, limit, cancellation, part),
            Task.FromResult,
            listed => listed.Repositories.All(content => FindWal(content, listed, search) is { IsWhole: true }))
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
        var catalogs = new CatalogFiles(names);
        await catalogs.WatchAsync(settings.Database, cancellation).ConfigureAwait(false);
        var fetch = deployment.PgBackRest.FetchSegmentCommand(node, wal.Repository);
        var audit = search.IsWalOnly
            ? null
            : await OpenAuditAsync(deployment, read.Node!, search, messages, cancellation).ConfigureAwait(false);
        var gaps = new SpanGaps(search, wal, messages);
        var early = search is { Early: { } receiver, IsByAudit: false }
            ? new EarlyResults(search, audit?.Tables, some => SelectAsync(some, true, audit?.Silent, null), receiver)
            : null;
        var reading = new ReadTransactions(search, wal, names, catalogs, gaps, Dump, progress)
        {
            Meanwhile = early is null ? null : early.OfferAsync,
        };
        var (all, isWhole) = await reading.RunAsync(audit, needsEnd: !isComplete, cancellation).ConfigureAwait(false);
        if (!gaps.IsBehind && !isComplete)
        {
            var (status, _) = await DrException.TryAsync(() => postgres.GetStatusAsync(read.Node!, cancellation))
                .ConfigureAwait(false);
            gaps.NotArchived(status, read.Node!.Name);
        }

        progress?.Report(new OperationProgress("reading Zabbix's audit log"));
        var results = await SelectAsync(all, isWhole, audit, messages).ConfigureAwait(false);
        return early?.Unreported(results) ?? results;

        Task<IReadOnlyList<PgWalTransaction>> SelectAsync(
            IReadOnlyList<PgWalTransaction> some, bool areAll, AuditSearch? log, IProgress<OperationMessage>? told)
        {
            var filter = new TransactionFilter(search);
            return log?.SelectAsync(some, areAll, cancellation)
                ?? Task.FromResult(filter.ByAudit(filter.ByChanges(some, told), null));
        }

        IAsyncEnumerable<string> Dump(WalStretch stretch, TransactionSearch part) =>
            LinesAsync(node, WalDumpScript.Command(stretch, part, bin, fetch, settings.User, catalogs), cancellation);
    }

    private static async Task<AuditSearch?> OpenAuditAsync(
        DeploymentSession deployment, INode node, TransactionSearch search, IProgress<OperationMessage>? messages,
        CancellationToken cancellation)
    {
        var (schema, failure) = await DrException.TryAsync(() => FindSchemaAsync(deployment, node, cancellation))
            .ConfigureAwait(false);
        if (schema is null)
        {
            var warning = "Zabbix's tables were not found, so users, names and the housekeeper's transactions are "
                + $"unknown. {failure?.Message}";
            messages?.Report(new OperationMessage(IsWarning: true, warning.TrimEnd()));
            return null;
        }

        return new AuditSearch(deployment, schema, search, messages);
    }

    private static async Task<ZabbixSchema?> FindSchemaAsync(
        DeploymentSession deployment, INode node, CancellationToken cancellation)
    {
        var session = await deployment.Postgres.OpenAsync(node, null, cancellation).ConfigureAwait(false);
        await using (session.ConfigureAwait(false))
        {
            return await ZabbixSchema.FindAsync(session, cancellation).ConfigureAwait(false);
        }
    }

    private static WalToRead Choose(RepositoriesRead read, TransactionSearch search)
    {
        var found = read.Repositories
            .Select(content => FindWal(content, read, search))
            .OfType<WalToRead>()
            .OrderBy(wal => wal.Stretches.Count == 0)
            .ThenBy(wal => wal.BeginsThere)
            .ThenBy(wal => wal.Missing)
            .ThenByDescending(wal => wal.Stretches is [.., var last] ? last.Last : 0)
            .ThenBy(wal => wal.Repository);
        return found.FirstOrDefault() ?? throw (read.Failures is [var failure, ..] ? failure : WalNotArchived(search));
    }

    private static WalToRead? FindWal(RepositoryContent content, RepositoriesRead read, TransactionSearch search) =>
        WalToRead.Find(content, search.Timeline, read.Cluster, search.After);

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
            + "and whether /var/tmp has space for eleven segments.");

    /// <error>pg_waldump was not found on the node.</error>
    private static DrException WalDumpMissing(INode node, string text) => DrException.Of(
        DrErrorKind.Precondition,
        node.Name,
        "Reading WAL",
        text,
        "Install PostgreSQL's server package there, correct postgres.version or postgres.binDirectory in the topology "
            + "file, or specify another node with -Node.");
}
