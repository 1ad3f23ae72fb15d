using ZabbixDR.Engine.Checks.Readiness;
using ZabbixDR.Engine.Checks.Readiness.Configuration;
using ZabbixDR.Engine.Checks.Readiness.Etcd;
using ZabbixDR.Engine.Nodes.Files;

namespace ZabbixDR.Engine.Checks.Management;

/// <summary>Leaves the management host's results on the PostgreSQL nodes.</summary>
public static class PublishReadiness
{
    private const UnixFileMode Mode =
        UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.GroupRead | UnixFileMode.OtherRead;

    /// <summary>The file and its nodes, for the question to the user.</summary>
    /// <exception cref="DrException"><c>ObserverCannotPublish</c>.</exception>
    public static string TargetOf(DrTopology topology) => Sections.OnlyObserves(topology) is null
        ? $"{ManagementRecord.PathOf(topology)} on "
            + string.Join(", ", topology.NodesWith(NodeRole.Postgres).Select(node => node.Name))
        : throw ObserverCannotPublish(topology);

    /// <summary>Runs the checks, and writes the record.</summary>
    /// <returns>The failures of the nodes that did not get it.</returns>
    public static async Task<IReadOnlyList<DrException>> RunAsync(
        DeploymentSession deployment, ChangePermit permit, CancellationToken cancellation)
    {
        var content = (await MakeAsync(deployment, cancellation).ConfigureAwait(false)).ToJson();
        var outcomes = deployment.Nodes.With(NodeRole.Postgres)
            .ForEachAsync(WriteAsync, NodeFanOut.DefaultThrottleLimit, cancellation);
        var failures = new List<DrException>();
        await foreach (var outcome in outcomes.ConfigureAwait(false))
        {
            failures.AddRange(outcome.Failure is { } failure ? [failure] : []);
        }

        return failures;

        async Task<bool> WriteAsync(INode node, CancellationToken stop)
        {
            var path = ManagementRecord.PathOf(deployment.Topology);
            var changing = await deployment.Nodes.ChangingAsync(node, permit, stop).ConfigureAwait(false);
            await changing.RunAsync(AsOwner.MakeFolder(AsOwner.FolderOf(path), "root", "0755"), stop)
                .ConfigureAwait(false);
            await NodeFiles.WriteAsync(changing, path, content, new FileAttributesOnNode("root", "root", Mode), stop)
                .ConfigureAwait(false);
            return true;
        }
    }

    private static async Task<ManagementRecord> MakeAsync(DeploymentSession deployment, CancellationToken cancellation)
    {
        var (topology, at, results) = (deployment.Topology, Clock.Now, new List<RecordedResult>());
        var checks = CheckRun.ResultsAsync(deployment, RecordedCheck.Ids, CheckThresholds.Of(topology), cancellation);
        await foreach (var check in checks.ConfigureAwait(false))
        {
            results.Add(RecordedResult.Of(check));
        }

        return new ManagementRecord
        {
            Version = ManagementRecord.CurrentVersion,
            Host = deployment.Nodes.Here.Name,
            At = at,
            Settings = ManagementRecord.SettingsOf(topology),
            Results = results,
            Snapshot = await ReadAsync("etcd.snapshot-age", () => NewestSnapshot.ReadAsync(topology, cancellation))
                .ConfigureAwait(false),
            Archive = await ReadAsync("configuration.age", () => NewestArchive.ReadAsync(deployment, cancellation))
                .ConfigureAwait(false),
        };

        // What its check could not read, or has skipped, is left to that result.
        async Task<T?> ReadAsync<T>(string id, Func<Task<T>> read)
            where T : class =>
            !results.Exists(result => result.Id == id)
            || results.Exists(result => result.Id == id && result.Status is CheckStatus.Skipped or CheckStatus.Error)
            || MissingParts.FindingOf(id, topology) is not null
                ? null
                : (await DrException.TryAsync(read).ConfigureAwait(false)).Value;
    }

    /// <error>The topology is for the Observe profile, which is read-only.</error>
    private static DrException ObserverCannotPublish(DrTopology topology) => DrException.Of(
        DrErrorKind.Precondition,
        null,
        "Publishing the results of the management host",
        $"{topology.Path} has postgres.monitorUser, so it is for the Observe profile",
        "Run it on the management host, with the topology file that the scheduled jobs use.");
}
