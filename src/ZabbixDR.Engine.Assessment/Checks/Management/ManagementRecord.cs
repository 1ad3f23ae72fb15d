using System.Text.Json;
using System.Text.Json.Serialization;
using ZabbixDR.Engine.Checks.Readiness.Configuration;
using ZabbixDR.Engine.Checks.Readiness.Etcd;
using ZabbixDR.Engine.Nodes.Files;

namespace ZabbixDR.Engine.Checks.Management;

/// <summary>
/// The results that only the management host can find. The PostgreSQL nodes keep them for the profile Observe. Every
/// user of a node may read the record, so it holds no secret.
/// </summary>
internal sealed record ManagementRecord
{
    /// <summary>The version of the format that this module writes.</summary>
    public const int CurrentVersion = 1;

    private static readonly JsonSerializerOptions s_json = new()
    {
        Converters = { new JsonStringEnumConverter<CheckStatus>(allowIntegerValues: false) },
        DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull,
    };

    /// <summary>The version of the format.</summary>
    public required int Version { get; init; }

    /// <summary>The name of the management host.</summary>
    public required string Host { get; init; }

    /// <summary>When the checks began.</summary>
    public required DateTimeOffset At { get; init; }

    /// <summary>Its section readiness, as <see cref="SettingsOf"/> writes it.</summary>
    public required string Settings { get; init; }

    /// <summary>The results, without acceptances.</summary>
    public required IReadOnlyList<RecordedResult> Results { get; init; }

    /// <summary>Its snapshots, so that the reader applies its own threshold; null if they were not read.</summary>
    public NewestSnapshot? Snapshot { get; init; }

    /// <summary>The same for its configuration archives.</summary>
    public NewestArchive? Archive { get; init; }

    /// <summary>The file on a node. A node may serve several deployments.</summary>
    public static string PathOf(DrTopology topology) =>
        $"/var/lib/zabbixdr/readiness-{Uri.EscapeDataString(topology.Name)}.json";

    /// <summary>The thresholds and acceptances, without what may differ from machine to machine.</summary>
    public static string SettingsOf(DrTopology topology)
    {
        var settings = topology.Readiness ?? new ReadinessSettings();
        return TopologyText.OfSection(topology, "readiness", settings with { Runbook = null, Timeout = null });
    }

    /// <summary>Reads the newest record of all nodes; null if those that answer have none.</summary>
    /// <exception cref="DrException">No record was read, and a node has failed.</exception>
    public static async Task<ManagementRecord?> ReadAsync(DeploymentSession deployment, CancellationToken cancellation)
    {
        var path = PathOf(deployment.Topology);
        var outcomes = deployment.Nodes.With(NodeRole.Postgres)
            .ForEachAsync(ReadOnAsync, NodeFanOut.DefaultThrottleLimit, cancellation);
        var all = new List<NodeOutcome<ManagementRecord?>>();
        await foreach (var outcome in outcomes.ConfigureAwait(false))
        {
            all.Add(outcome);
        }

        var newest = all.Select(one => one.Value).OfType<ManagementRecord>().MaxBy(record => record.At);
        var failure = all.Select(one => one.Failure).OfType<DrException>().FirstOrDefault();
        return newest is null && failure is not null ? throw failure : newest;

        async Task<ManagementRecord?> ReadOnAsync(INode node, CancellationToken stop) =>
            await NodeFiles.ReadTextAsync(node, path, stop, user: null).ConfigureAwait(false) is { } text
                ? Parse(node.Name, path, text)
                : null;
    }

    /// <summary>Reads the text of a file.</summary>
    /// <exception cref="DrException"><c>ManagementRecordUnreadable</c>.</exception>
    public static ManagementRecord Parse(string node, string path, string text)
    {
        try
        {
            var record = JsonSerializer.Deserialize<ManagementRecord>(SafeText.OfJson(text), s_json);
            return record is { Version: CurrentVersion, Host: not null, Results: not null }
                && record.Results.All(result => result is { Id: not null, Finding: not null })
                ? record
                : throw ManagementRecordUnreadable(node, path, null);
        }
        catch (JsonException error)
        {
            throw ManagementRecordUnreadable(node, path, error);
        }
    }

    /// <summary>The content of the file.</summary>
    public byte[] ToJson() => JsonSerializer.SerializeToUtf8Bytes(this, s_json);

    /// <error>The record of the management host's results is damaged, or a later version wrote it.</error>
    private static DrException ManagementRecordUnreadable(string node, string path, Exception? cause) => DrException.Of(
        DrErrorKind.InvalidData,
        node,
        $"Reading {path}",
        "the file is damaged, or a later version of the module wrote it",
        "Use the same version of the module here as on the management host, and run Publish-DrReadiness there.",
        cause);
}
