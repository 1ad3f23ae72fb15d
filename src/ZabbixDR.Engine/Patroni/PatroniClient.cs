using System.Text.Json.Nodes;
using ZabbixDR.Engine.Nodes.Secrets;
using ZabbixDR.Engine.Patroni.Config;
using ZabbixDR.Engine.Patroni.Documents;
using ZabbixDR.Engine.Patroni.Rest;

namespace ZabbixDR.Engine.Patroni;

/// <summary>
/// The deployment's Patroni, through its REST interface. Every member throws <see cref="DrException"/>:
/// <c>PatroniUnreachable</c>, <c>PatroniTimedOut</c>, <c>PatroniRefused</c>, <c>PatroniUnreadable</c>,
/// <c>PatroniScopeDiffers</c>, and those of <see cref="INode"/>.
/// </summary>
public sealed class PatroniClient : IDisposable
{
    internal const string OtherScopeId = nameof(PatroniScopeDiffers);

    /// <summary>
    /// How long the other members have for their own status, once one has reported the whole cluster. A dead host is
    /// not waited for any longer.
    /// </summary>
    private static readonly TimeSpan Grace = TimeSpan.FromSeconds(3);
    private readonly Dictionary<string, PatroniRest> _members;

    /// <summary>Prepares the interfaces of the nodes with role postgres. Opens no connection yet.</summary>
    /// <param name="settings">The topology's settings for Patroni.</param>
    /// <param name="secrets">Reads the password of the REST interface.</param>
    public PatroniClient(PatroniSettings settings, IReadOnlyList<INode> nodes, SecretReader secrets)
        : this(settings, nodes, node => new PatroniRest(node, settings, secrets))
    {
    }

    /// <summary>Prepares interfaces that the caller makes.</summary>
    internal PatroniClient(PatroniSettings settings, IReadOnlyList<INode> nodes, Func<INode, PatroniRest> rest)
    {
        Settings = settings;
        Nodes = nodes;
        _members = nodes.ToDictionary(node => node.Name, rest, StringComparer.Ordinal);
    }

    /// <summary>The topology's settings for Patroni.</summary>
    public PatroniSettings Settings { get; }

    /// <summary>The nodes that should run it, in the topology's order.</summary>
    public IReadOnlyList<INode> Nodes { get; }

    private AnswerLimits Limits => Nodes is [var first, ..] ? first.Limits : AnswerLimits.Default;

    /// <summary>Asks the Patroni of one node for its status.</summary>
    public async Task<PatroniStatus> GetStatusAsync(INode node, CancellationToken cancellation) =>
        PatroniReading.Status(await GetStatusDocumentAsync(node, cancellation).ConfigureAwait(false));

    /// <summary>
    /// Asks all nodes at once, each for the cluster as the DCS has it and for its own status. One that can read the DCS
    /// is enough. Where none can, the cluster is what the members report of themselves, and
    /// <see cref="PatroniCluster.Reason"/> says so.
    /// </summary>
    /// <exception cref="DrException">
    /// <c>PatroniSilent</c>, where no node answers; the message has each node's failure.
    /// </exception>
    public Task<PatroniCluster> GetClusterAsync(CancellationToken cancellation) =>
        ReadClusterAsync(Limits.Scale(PatroniRest.AnswerLimit), cancellation);

    /// <summary>
    /// Like <see cref="GetClusterAsync"/>, with a limit for each request. Without the DCS, members
    /// still report their own status at once.
    /// </summary>
    /// <exception cref="DrException"><c>PatroniSilent</c>.</exception>
    internal async Task<PatroniCluster> ReadClusterAsync(TimeSpan timeLimit, CancellationToken cancellation)
    {
        var outcomes = await FirstAnswer.AskAsync(
            Nodes,
            (node, stop) => ReadViewAsync(node, timeLimit, stop),
            view => view.Cluster is not null && view.Status is not null,
            Limits.Scale(Grace),
            cancellation).ConfigureAwait(false);
        var views = outcomes
            .Select(outcome => outcome.Value ?? PatroniView.Failed(outcome.Node.Definition, outcome.Failure)).ToList();
        return views.TrueForAll(view => view.Status is null && view.Cluster is null)
            ? throw PatroniSilent(Settings.Scope, views)
            : PatroniReading.Cluster(Settings.Scope, views, Clock.Now);
    }

    /// <summary>
    /// The cluster's last change of timeline, as Patroni records it in the DCS; null where it is not known.
    /// </summary>
    internal async Task<(int Parent, PgLsn At)?> GetLastForkAsync(CancellationToken cancellation)
    {
        var outcomes = await FirstAnswer.AskAsync(
            Nodes,
            (node, token) => _members[node.Name].GetAsync("history", PatroniJson.Default.History, token),
            _ => true,
            TimeSpan.Zero,
            cancellation).ConfigureAwait(false);
        var history = outcomes.Select(outcome => outcome.Value).FirstOrDefault(history => history is not null);
        return PatroniReading.LastFork(history ?? []);
    }

    /// <summary>
    /// The dynamic configuration as a node's Patroni reads it from the DCS. It does not have Patroni's defaults.
    /// </summary>
    public Task<JsonObject> GetConfigurationAsync(INode node, CancellationToken cancellation) =>
        _members[node.Name].GetAsync("config", PatroniJson.Default.JsonObject, cancellation);

    /// <summary>
    /// The dynamic configuration from the first node that answers, and the pending restarts of all nodes that answer.
    /// </summary>
    /// <exception cref="DrException">
    /// <c>PatroniConfigurationUnread</c>, where no node has it; the message has each node's failure.
    /// </exception>
    public async Task<PatroniConfigurationView> GetConfigurationAsync(CancellationToken cancellation)
    {
        var outcomes = await FirstAnswer.AskAsync(
            Nodes, ReadConfigurationAsync, answer => answer.Document is not null, Limits.Scale(Grace), cancellation)
            .ConfigureAwait(false);
        if (outcomes.FirstOrDefault(outcome => outcome.Value?.Document is not null) is not { } read)
        {
            throw PatroniConfigurationUnread(new NodeFailures(outcomes.Select(
                outcome => (outcome.Node.Name, (outcome.Value?.Failure ?? outcome.Failure)!))));
        }

        var document = read.Value!.Document!;
        var pending = outcomes.Select(outcome => outcome.Value?.Pending).OfType<PatroniPendingRestart>().ToList();
        var configuration = PatroniConfigurationReading.Of(Settings.Scope, read.Node.Name, document, pending);
        return new PatroniConfigurationView(read.Node, document, configuration);
    }

    /// <summary>
    /// Gives access to changes through a node's Patroni, once that Patroni is proven to belong to this cluster.
    /// </summary>
    public async Task<PatroniChanges> ChangingAsync(
        INode node, ChangePermit permit, CancellationToken cancellation)
    {
        ArgumentNullException.ThrowIfNull(permit);
        await GetStatusDocumentAsync(node, cancellation).ConfigureAwait(false);
        return new PatroniChanges(_members[node.Name], permit);
    }

    /// <summary>Verifies that a node's Patroni would accept a change from this machine. Changes nothing.</summary>
    /// <exception cref="DrException">
    /// <c>PatroniLoginRefused</c>, <c>PatroniForbidden</c>, <c>PatroniPasswordUnprotected</c>, and those of reading the
    /// password.
    /// </exception>
    public async Task TryLoginAsync(INode node, CancellationToken cancellation)
    {
        // The password goes only to a Patroni of this cluster.
        await GetStatusDocumentAsync(node, cancellation).ConfigureAwait(false);
        await _members[node.Name].TryLoginAsync(cancellation).ConfigureAwait(false);
    }

    /// <inheritdoc cref="PatroniRest.RequireLoginOf"/>
    internal void RequireLoginOf(INode node, PatroniOnNode configuration, CancellationToken cancellation) =>
        _members[node.Name].RequireLoginOf(configuration, cancellation);

    /// <inheritdoc/>
    public void Dispose()
    {
        foreach (var member in _members.Values)
        {
            member.Dispose();
        }
    }

    /// <summary>Asks one node for its status, the cluster and the configuration. Failures are in the result.</summary>
    internal Task<PatroniView> ReadViewAsync(INode node, TimeSpan timeLimit, CancellationToken cancellation) =>
        SharedReads.ReadAsync((this, node, "view"), stop => AskForViewAsync(node, timeLimit, stop), cancellation);

    /// <summary>Asks one node for its own status alone, which needs no DCS. A failure is in the result.</summary>
    internal async Task<PatroniView> ReadStatusViewAsync(INode node, CancellationToken cancellation)
    {
        var (status, failure) = await DrException.TryAsync(() => GetStatusDocumentAsync(node, cancellation))
            .ConfigureAwait(false);
        return PatroniView.Failed(node.Definition, failure) with { Status = status };
    }

    private async Task<PatroniView> AskForViewAsync(INode node, TimeSpan timeLimit, CancellationToken cancellation)
    {
        var rest = _members[node.Name];
        var statusAsked = DrException.TryAsync(() => GetStatusDocumentAsync(node, timeLimit, cancellation));
        var configAsked = DrException.TryAsync(
            () => rest.GetAsync("config", PatroniJson.Default.PatroniConfigDocument, timeLimit, cancellation));
        var clusterAsked = DrException.TryAsync(
            () => rest.GetAsync("cluster", PatroniJson.Default.PatroniClusterDocument, timeLimit, cancellation));
        var (cluster, clusterFailure) = await clusterAsked.ConfigureAwait(false);
        var (status, failure) = await statusAsked.ConfigureAwait(false);
        var (config, _) = await configAsked.ConfigureAwait(false);

        // What a member of another cluster reports does not count.
        return failure is { Id: nameof(PatroniScopeDiffers) }
            ? PatroniView.Failed(node.Definition, failure)
            : new PatroniView(node.Definition, status, cluster, config, failure, clusterFailure) { At = Clock.Now };
    }

    private Task<PatroniStatusDocument> GetStatusDocumentAsync(INode node, CancellationToken cancellation) =>
        GetStatusDocumentAsync(node, Limits.Scale(PatroniRest.AnswerLimit), cancellation);

    private Task<PatroniStatusDocument> GetStatusDocumentAsync(
        INode node, TimeSpan timeLimit, CancellationToken cancellation) =>
        SharedReads.ReadAsync((this, node, "status"), stop => AskForStatusAsync(node, timeLimit, stop), cancellation);

    private async Task<PatroniStatusDocument> AskForStatusAsync(
        INode node, TimeSpan timeLimit, CancellationToken cancellation)
    {
        var ask = () => _members[node.Name].GetAsync(
            "patroni", PatroniJson.Default.PatroniStatusDocument, timeLimit, cancellation);
        PatroniStatusDocument status;
        try
        {
            status = await ask().ConfigureAwait(false);
        }
        catch (DrException closed) when (closed is { Kind: DrErrorKind.Remote, InnerException: HttpRequestException })
        {
            // A healthy Patroni may drop one request right after a change of its configuration.
            await Clock.DelayAsync(TimeSpan.FromMilliseconds(300), cancellation).ConfigureAwait(false);
            status = await ask().ConfigureAwait(false);
        }

        return status.Program?.Scope is { } scope && scope != Settings.Scope
            ? throw PatroniScopeDiffers(node, scope)
            : status;
    }

    // Reads the status first: the configuration of another cluster does not count.
    private async Task<ConfigurationAnswer> ReadConfigurationAsync(INode node, CancellationToken cancellation)
    {
        var status = await GetStatusDocumentAsync(node, cancellation).ConfigureAwait(false);
        var (document, failure) = await DrException.TryAsync(() => GetConfigurationAsync(node, cancellation))
            .ConfigureAwait(false);
        return new ConfigurationAnswer(document, failure, PatroniConfigurationReading.Pending(node.Name, status));
    }

    /// <error>No node returned Patroni's dynamic configuration.</error>
    private DrException PatroniConfigurationUnread(NodeFailures failures) => DrException.Of(
        DrErrorKind.Unreachable,
        null,
        $"Reading the dynamic configuration of the Patroni cluster {Settings.Scope}",
        $"no node returned it ({failures.Findings})",
        $"{failures.Remedies} Check the members with Get-PatroniCluster, and etcd with Test-EtcdEndpoint.");

    /// <error>The Patroni on the node belongs to another cluster.</error>
    private DrException PatroniScopeDiffers(INode node, string scope) => DrException.Of(
        DrErrorKind.InvalidData,
        node.Name,
        $"Looking for the Patroni cluster {Settings.Scope}",
        $"the Patroni on this node belongs to {scope}",
        "Correct the node's address or patroni.scope in the topology file. A site that is a Patroni cluster of its "
            + "own, such as a standby cluster, is not supported: make its servers members of this cluster, or take "
            + "them out of the file.");

    /// <error>No Patroni answered.</error>
    internal static DrException PatroniSilent(string scope, IEnumerable<PatroniView> views)
    {
        var failures = new NodeFailures(views.Select(view => (view.Node.Name, view.Failure!)));
        return DrException.Of(
            DrErrorKind.Unreachable,
            null,
            $"Querying the Patroni cluster {scope}",
            $"no node answered ({failures.Findings})",
            $"{failures.Remedies} Get-DrScenario shows what has happened and what to do.");
    }

    private sealed record ConfigurationAnswer(
        JsonObject? Document, DrException? Failure, PatroniPendingRestart? Pending);
}
