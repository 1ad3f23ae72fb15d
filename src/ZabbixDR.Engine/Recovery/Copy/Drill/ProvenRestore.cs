using System.Text.Json;
using ZabbixDR.Engine.Deployment;
using ZabbixDR.Engine.Nodes;
using ZabbixDR.Engine.Nodes.Files;
using ZabbixDR.Engine.Observation;

namespace ZabbixDR.Engine.Recovery.Copy.Drill;

/// <summary>
/// The last drill that passed on a node. The node keeps it, so that every machine can read it. It holds no secret.
/// </summary>
/// <param name="Set">The backup set that was restored.</param>
/// <param name="Target">The target that was reached.</param>
/// <param name="StartedAt">The start of the drill.</param>
/// <param name="Elapsed">Its duration.</param>
internal sealed record ProvenRestore(string Set, string Target, DateTimeOffset StartedAt, TimeSpan Elapsed)
{
    /// <summary>
    /// The time to restore the newest backup and its WAL at the pace of the drill; null if that is not known.
    /// </summary>
    public TimeSpan? Estimated { get; init; }

    private const UnixFileMode Mode =
        UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.GroupRead | UnixFileMode.OtherRead;

    /// <summary>Keeps the result of a drill on its node.</summary>
    /// <exception cref="DrException">Those of <see cref="NodeFiles"/>.</exception>
    public static Task WriteAsync(
        DeploymentSession deployment, IChangingNode node, PgRestoreDrill drill, CancellationToken cancellation)
    {
        var proven = new ProvenRestore(drill.Set, $"{drill.Target}", drill.StartedAt, drill.Elapsed)
        {
            Estimated = drill.EstimatedRecovery,
        };
        var content = JsonSerializer.SerializeToUtf8Bytes(proven);
        var attributes = new FileAttributesOnNode("root", "root", Mode);
        return NodeFiles.WriteAsync(node, PathOf(deployment), content, attributes, cancellation);
    }

    /// <summary>Reads the last one that passed on a node; null if there was none.</summary>
    /// <exception cref="DrException"><c>ProvenRestoreUnreadable</c>, and those of <see cref="NodeFiles"/>.</exception>
    public static async Task<ProvenRestore?> ReadAsync(
        DeploymentSession deployment, INode node, CancellationToken cancellation)
    {
        var path = PathOf(deployment);
        var text = await NodeFiles.ReadTextAsync(node, path, cancellation, user: null).ConfigureAwait(false);
        try
        {
            return text is null ? null : JsonSerializer.Deserialize<ProvenRestore>(text);
        }
        catch (JsonException error)
        {
            throw ProvenRestoreUnreadable(node, path, error);
        }
    }

    /// <summary>Reads the last one that passed on each node that can run a drill.</summary>
    public static async Task<(List<(string Node, ProvenRestore Drill)> Found, List<DrException> Failures)> ReadAllAsync(
        DeploymentSession deployment, CancellationToken cancellation)
    {
        var (found, failures) = (new List<(string, ProvenRestore)>(), new List<DrException>());
        var drills = NodesOf(deployment).ForEachAsync(
            (node, stop) => ReadAsync(deployment, node, stop), NodeFanOut.DefaultThrottleLimit, cancellation);
        await foreach (var outcome in drills.ConfigureAwait(false))
        {
            if (outcome.Failure is { } failure)
            {
                failures.Add(failure);
            }
            else if (outcome.Value is { } drill)
            {
                found.Add((outcome.Node.Name, drill));
            }
        }

        return (found, failures);
    }

    /// <summary>The start of the newest one on some nodes, and the first failure. A late node hides no other.</summary>
    public static async Task<(DateTimeOffset? StartedAt, DrException? Failure)> NewestAsync(
        DeploymentSession deployment, Func<INode, bool> isAsked, Deadline deadline)
    {
        var drills = await Task.WhenAll(NodesOf(deployment).Where(isAsked).Select(AskAsync)).ConfigureAwait(false);
        var failures = drills.Select(drill => drill.Unknown).OfType<DrException>();
        return (drills.Max(drill => drill.Value?.StartedAt), failures.FirstOrDefault());

        Task<Fact<ProvenRestore>> AskAsync(INode node) => deadline.AskAsync<ProvenRestore>(
            node.Name, "Reading the last restore drill", stop => ReadAsync(deployment, node, stop)!);
    }

    private static IEnumerable<INode> NodesOf(DeploymentSession deployment) => deployment.Topology.PgBackRest is null
        ? []
        : deployment.Nodes.With(NodeRole.Postgres).Union(deployment.Nodes.With(NodeRole.Scratch));

    // A node for drills may serve several deployments.
    private static string PathOf(DeploymentSession deployment) =>
        $"/var/lib/zabbixdr/drill-{deployment.PgBackRest.Stanza}.json";

    /// <error>The record of the last restore drill cannot be read.</error>
    private static DrException ProvenRestoreUnreadable(INode node, string path, Exception cause) => DrException.Of(
        DrErrorKind.InvalidData,
        node.Name,
        $"Reading {path}",
        $"the module did not write this content ({cause.Message})",
        "Run Invoke-PgRestoreDrill: it replaces the file.",
        cause);
}
