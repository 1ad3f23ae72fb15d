using ZabbixDR.Engine.Observation;
using ZabbixDR.Engine.Observation.History;
using ZabbixDR.Engine.PgBackRest.Info;

namespace ZabbixDR.Engine.Recovery.Steps.Postgres;

/// <summary>
/// Writes the <see cref="HistoryRecord"/> of the new primary. The service runs already, so a repository that does not
/// answer is only a warning. The primary's next backup writes the record too.
/// </summary>
internal sealed record RecordHistory : NodeStep
{
    private static readonly TimeSpan s_limit = TimeSpan.FromSeconds(20);

    private StepState? _done;

    /// <summary>The servers of which one is the primary.</summary>
    public required IReadOnlyList<string> Servers { get; init; }

    public required IReadOnlyList<int> Repositories { get; init; }

    /// <summary>One step for each node that can write to a repository.</summary>
    /// <param name="nodes">A server, and repository hosts.</param>
    /// <param name="servers">The servers of which one is the primary.</param>
    /// <param name="lostSites">The sites whose repositories are not asked.</param>
    public static IEnumerable<RecordHistory> Plan(
        DeploymentSession deployment,
        INode[] nodes,
        IEnumerable<INode> servers,
        params IEnumerable<string> lostSites) =>
        from node in deployment.Topology.PgBackRest is null ? [] : nodes.DistinctBy(node => node.Name)
        let numbers = RepositoryHost.ReachedBy(deployment.Topology, node.Definition)
            .Where(one => !lostSites.Contains(one.Site)).Select(one => one.Number).ToList()
        where numbers.Count > 0
        select new RecordHistory
        {
            Id = $"record-history-{node.Name}",
            Node = node.Name,
            What = "Record in the repository that the new timeline is in service",
            Why = "If a replaced server comes back, its jobs then take no backup and expire nothing.",
            Commands =
            [
                .. numbers.Select(number =>
                    $"{deployment.PgBackRest.On(node).Annotate(number, "NEWEST", [(HistoryRecord.Key, "TIMELINES")])}"),
            ],
            Idempotent = true,
            Proof = "pgBackRest has stored the annotation.",
            Undo = "Invoke-PgBackRestBackup -TakeOver puts another server in service.",
            TimeLimit = TimeSpan.FromMinutes(1) + (s_limit * numbers.Count),
            Servers = [.. servers.Select(server => server.Name)],
            Repositories = numbers,
        };

    public override Task<StepState> LookAsync(CancellationToken cancellation) =>
        Task.FromResult(_done ?? StepState.NotDone("it was not recorded yet"));

    public override async Task DoAsync(IProgress<OperationMessage>? messages, CancellationToken cancellation)
    {
        var results = new List<string>();
        foreach (var repository in Repositories)
        {
            using var deadline = new Deadline(s_limit, cancellation);
            var (result, failure) = await deadline
                .AskAsync(Node, "Recording the timeline in service", stop => RecordAsync(repository, stop))
                .ConfigureAwait(false);
            results.Add($"repository {repository}: {result ?? "skipped"}");
            if (failure is not null)
            {
                messages?.Report(new OperationMessage(
                    IsWarning: true,
                    $"Repository {repository} does not know yet that this server is in service: {failure.Finding}. "
                        + $"Keep the old server off, and run {ReplacedServer.TakeOver(repository)}."));
            }
        }

        _done = StepState.Done(string.Join("; ", results));
    }

    private async Task<string> RecordAsync(int repository, CancellationToken cancellation)
    {
        var content = await Deployment.PgBackRest.ReadAsync(Seen, repository, cancellation).ConfigureAwait(false);
        foreach (var server in Servers.Select(Deployment.Nodes.Get))
        {
            var status = await Deployment.Postgres.GetStatusAsync(server, cancellation).ConfigureAwait(false);
            if (!status.IsInRecovery
                && HistoryRecord.HolderIn(content.BackupsOf(status.SystemIdentifier), repository) is { } holder)
            {
                var record = HistoryRecord.Of(await HistoryInService
                    .ReadPathAsync(Deployment, server, status.Timeline, holder, cancellation).ConfigureAwait(false));
                await Deployment.PgBackRest.WorkOn(Changed).AnnotateAsync(holder, record.Annotations, cancellation)
                    .ConfigureAwait(false);
                return $"{record}";
            }
        }

        return content.Failures is [var failure, ..] ? throw failure : "it has no backup of this database";
    }
}
