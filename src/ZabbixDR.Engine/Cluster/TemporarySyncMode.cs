using System.Text.Json.Nodes;
using ZabbixDR.Engine.Patroni.Documents;
using ZabbixDR.Engine.Patroni.Promotion;

namespace ZabbixDR.Engine.Cluster;

/// <summary>
/// Patroni's settings that make every standby synchronous for a switchover. A stopping primary sends its last WAL only
/// to standbys that are connected, and Patroni promotes the candidate without comparing positions (ha.py,
/// manual_failover_process_no_leader). A candidate that disconnects meanwhile would take over without the last commits.
/// In synchronous mode, Patroni bars such a standby before it lets a commit pass without it.
/// </summary>
/// <param name="Patch">The patch of the dynamic configuration, as JSON.</param>
/// <param name="Original">The patch that restores the user's values. Null removes a key.</param>
internal sealed record TemporarySyncMode(string Patch, string Original)
{
    /// <summary>Whether a commit can pass without the candidate. In a quorum, another standby may confirm it.</summary>
    public static bool IsNeeded(PatroniCluster cluster, string candidate) => cluster.SynchronousMode switch
    {
        null or PatroniSynchronousMode.Off => true,
        PatroniSynchronousMode.Quorum when cluster.Members.Count > 2 => true,
        _ => !cluster.SyncStandbys.Contains(candidate),
    };

    /// <summary>Whether a value of synchronous_standby_names makes each commit wait for the candidate.</summary>
    public static bool WaitsFor(string standbyNames, string candidate) =>
        StandbyNames.Parse(standbyNames) is var all && all.Needed >= all.Names.Count
        && all.Names.Contains(candidate, StringComparer.OrdinalIgnoreCase);

    public static TemporarySyncMode For(PatroniCluster cluster, JsonObject configuration)
    {
        // Patroni has no setting that names one standby.
        var patch = new JsonObject { ["synchronous_node_count"] = cluster.Members.Count - 1 };
        if (cluster.SynchronousMode is null or PatroniSynchronousMode.Off)
        {
            // The strict mode may be set without effect so far. It would block commits after the switchover.
            (patch["synchronous_mode"], patch["synchronous_mode_strict"]) = (true, false);
        }

        if (configuration[SynchronousSettings.CrossSite] is not null)
        {
            patch[SynchronousSettings.CrossSite] = "any";
        }

        var original = new JsonObject(
            patch.Select(setting => KeyValuePair.Create(setting.Key, configuration[setting.Key]?.DeepClone())));
        return new(patch.ToJsonString(), original.ToJsonString());
    }

    /// <summary>Waits until each commit needs the candidate. After an interruption, it may lead already.</summary>
    /// <returns>False if that has not happened within the limit.</returns>
    public static Task<bool> WaitAsync(
        DeploymentSession deployment, INode leader, string candidate, TimeSpan limit, CancellationToken cancellation)
    {
        return Poll.UpTo(TimeSpan.FromMilliseconds(500)).For(limit).UntilAsync(IsReadyAsync, cancellation);

        async Task<bool> IsReadyAsync()
        {
            var cluster = await deployment.Patroni.GetClusterAsync(cancellation).ConfigureAwait(false);
            return cluster.Leader == candidate || (cluster.SyncStandbys.Contains(candidate)
                && (cluster.SynchronousMode != PatroniSynchronousMode.Quorum
                    || await IsInEachQuorumAsync().ConfigureAwait(false)));
        }

        // Patroni's API lists the members of a quorum, but not how many of them a commit needs.
        async Task<bool> IsInEachQuorumAsync()
        {
            const string Names = "synchronous_standby_names";
            var (settings, _) = await DrException
                .TryAsync(() => deployment.Postgres.GetSettingsAsync(leader, [Names], cancellation))
                .ConfigureAwait(false);
            return settings is not null && WaitsFor(settings[Names], candidate);
        }
    }

    /// <error>The standby did not become synchronous for the switchover, so the primary was not switched.</error>
    public static DrException StandbyNotSynchronized(string node, string candidate, TimeSpan limit) => DrException.Of(
        DrErrorKind.Precondition,
        node,
        $"Making {candidate} a synchronous standby",
        $"it did not catch up with the leader within {limit.TotalSeconds:0} s",
        "The primary was not switched, and Patroni's settings are as before. Check Get-PgReplicationStatus.");

    public bool IsRevertedIn(JsonObject configuration) =>
        PatroniJson.Object(Original)!.All(setting => JsonNode.DeepEquals(setting.Value, configuration[setting.Key]));

    /// <summary>The command that restores the user's values without the module.</summary>
    public string RevertCommand() => "patronictl edit-config" + string.Concat(
        PatroniJson.Object(Original)!.Select(one => $" -s {one.Key}={one.Value?.ToJsonString() ?? "null"}"));
}
