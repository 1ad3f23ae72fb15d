using ZabbixDR.Engine.Nodes.Probes;
using ZabbixDR.Engine.Observation.History;
using ZabbixDR.Engine.Zabbix;

namespace ZabbixDR.Engine.Observation.Diagnosis;

/// <summary>
/// Adds to a state what only advice needs: the evidence that the services can go on, and the cause where one does not
/// work. It asks only hosts that have answered.
/// </summary>
public static class ReadDiagnosis
{
    /// <summary>Reads it. What cannot be read is unknown in the result, and never an error.</summary>
    public static async Task<DeploymentState> RunAsync(
        DeploymentSession deployment, DeploymentState state, TimeSpan timeLimit, CancellationToken cancellation)
    {
        state = state.Primary is null || state.Nodes.Any(node => !state.Answers(node.Name))
            ? state
            : await ReadDeployment.WithLateBackupsAsync(deployment, state, cancellation).ConfigureAwait(false);
        var limit = timeLimit > deployment.Limits().Longer ? timeLimit : deployment.Limits().Longer;
        using var deadline = new Deadline(limit, cancellation);
        state = await ReadPageDamage.RunAsync(deployment, state, deadline).ConfigureAwait(false);
        var clocks = state.Nodes.ToDictionary(one => one.Name, one => ReadClockAsync(deployment, one, deadline));
        var histories = deadline.AskAsync(
            null, "Reading the configuration archives", stop => AuxiliaryReading.ReadHistoriesAsync(deployment, stop));
        var nodes = Task.WhenAll(
            state.Nodes.Select(one => NodeDiagnosis.ReadAsync(deployment, state, one, histories, deadline)));
        var servers = Task.WhenAll(state.Servers.Select(one => ReadServerAsync(deployment, state, one, deadline)));
        var values = ReadValuesAsync(deployment, state, clocks, deadline);
        var alerts = ReadAlertsAsync();
        var labels = deadline.AskAsync(
            null, "Listing the backup history", stop => BackupHistory.ReadAsync(deployment, state, stop));
        var due = deadline.AskAsync(
            null, "Reading the journals of runs", stop => DueBackups.ReadAsync(deployment, state, stop));
        var old = deadline.AskAsync<OldEtcdCluster>(
            null, "Reading the journals of repairs", stop => OldEtcdCluster.ReadAsync(deployment, state, stop)!);
        var runs = RunDiagnosis.ReadAsync(deployment, state, limit, cancellation);
        var wal = state.Primary is null ? Task.FromResult<Fact<RecentWal>>(default) : ReadWalAsync(state, deadline);
        var writers = deadline.AskAsync(
            null, "Looking for a second writer", stop => SecondWriter.FindAsync(deployment, state, [], stop));
        await Task.WhenAll(histories, nodes, servers, values, alerts, runs, labels, due, old, wal, writers)
            .ConfigureAwait(false);
        var withClocks = (await nodes.ConfigureAwait(false))
            .Select(async node => WithClock(node, await clocks[node.Name].ConfigureAwait(false)));
        var diagnosed = new DeploymentState(state.Readings with
        {
            Nodes = await Task.WhenAll(withClocks).ConfigureAwait(false),
            BackupHistory = await labels.ConfigureAwait(false),
            DueBackups = await due.ConfigureAwait(false),
            OldEtcdCluster = await old.ConfigureAwait(false),
            SecondWriters = await writers.ConfigureAwait(false),
            Servers = await servers.ConfigureAwait(false),
            Collection = await values.ConfigureAwait(false),
            Alerts = await alerts.ConfigureAwait(false),
        });
        var kept = diagnosed.Nodes
            .Select(one => NodeDisks.WithKeptDataAsync(diagnosed, deployment.Nodes.Get(one.Name), deadline));
        diagnosed = new(diagnosed.Readings with { Nodes = await Task.WhenAll(kept).ConfigureAwait(false) });
        diagnosed = RunDiagnosis.With(diagnosed, await runs.ConfigureAwait(false));

        // The end of a stopped server's WAL is measured with the leftovers of runs.
        using var later = new Deadline(limit, cancellation);
        var recent = await (state.Primary is null ? ReadWalAsync(diagnosed, later) : wal).ConfigureAwait(false);
        return new(diagnosed.Readings with { RecentWal = recent });

        // After the values: a server without free connections has only a few for superusers.
        async Task<Fact<AlertReading>> ReadAlertsAsync() => (await values.ConfigureAwait(false)).Value is null
            ? default
            : await deadline.AskAsync(
                state.Primary!.Name, "Reading the alerts", stop => AlertReading.ReadAsync(deployment, state, stop))
                .ConfigureAwait(false);

        Task<Fact<RecentWal>> ReadWalAsync(DeploymentState known, Deadline until) => until.AskAsync(
            null, "Reading the newest archived WAL", async stop =>
                await RecentWal.ReadAsync(deployment, known, stop).ConfigureAwait(false) ?? new(null, []));
    }

    private static async Task<ServerReading> ReadServerAsync(
        DeploymentSession deployment, DeploymentState state, ServerReading server, Deadline deadline)
    {
        var settings = TryEtcdLoginAsync(deployment, state, server, deadline);
        var mayBeRebuilt = state.Primary is { Facts.Value: not null } primary && primary.Name != server.Name
            && state.Topology.Postgres!.MonitorUser is null && state.MemberOf(server) is { IsAnswering: true }
            && (PageDamage.IsOn(state, server) || !state.IsFollowing(server) || MayBeStuck(server, primary));
        server = !mayBeRebuilt ? server : server with
        {
            Rebuild = await deadline.AskAsync(
                server.Name, "Comparing its WAL", stop => RebuildCheck.ReadAsync(deployment, state, server, stop))
                .ConfigureAwait(false),
        };
        return server with { Settings = await settings.ConfigureAwait(false) };
    }

    // A standby with another history connects again and again, and so seems to stream. But it replays no new commit.
    private static bool MayBeStuck(ServerReading standby, ServerReading primary) =>
        (standby.Facts.Value, primary.Facts.Value) is ({ } own, { StartedAt: { } start } theirs)
            && own.Status.Lsn != theirs.Status.Lsn && !(own.LastReplayedCommit > start);

    private static async Task<Fact<MemberSettings>> TryEtcdLoginAsync(
        DeploymentSession deployment, DeploymentState state, ServerReading server, Deadline deadline)
    {
        if (server.Settings.Value is not { EtcdLogin: { } login } settings)
        {
            return server.Settings;
        }

        var tried = await deadline.AskAsync(server.Name, "Trying Patroni's login to etcd", async stop => settings with
        {
            EtcdRefusal = await PatroniEtcdLogin.FindRefusalAsync(deployment, state, login, stop).ConfigureAwait(false),
        }).ConfigureAwait(false);
        return tried.Value is null ? server.Settings : tried;
    }

    private static Task<Fact<NodeClock>> ReadClockAsync(
        DeploymentSession deployment, NodeReading node, Deadline deadline) => node.State == NodeState.Reachable
        ? deadline.AskAsync(
            node.Name, "Reading the clock", stop => NodeClock.ReadOnceAsync(deployment.Nodes.Get(node.Name), stop))
        : Task.FromResult<Fact<NodeClock>>(default);

    private static NodeReading WithClock(NodeReading node, Fact<NodeClock> clock) => node with
    {
        Skew = clock.Value?.CertainSkew,
        Unread = clock.Unknown is { } failure ? [.. node.Unread, failure] : node.Unread,
    };

    // The values have the time of the Zabbix server's host, so their age is measured by that clock too.
    private static async Task<Fact<ZabbixCollection>> ReadValuesAsync(
        DeploymentSession deployment,
        DeploymentState state,
        Dictionary<string, Task<Fact<NodeClock>>> clocks,
        Deadline deadline)
    {
        if (state is not { Primary: { Facts.Value: not null } primary, Zabbix.Active: { } active }
            || state.Topology.Postgres is not { MonitorUser: null } settings)
        {
            return default;
        }

        var clock = state.Zabbix.NodeOf(active) is { } host ? await clocks[host].ConfigureAwait(false) : default;
        var (node, now) = (deployment.Nodes.Get(primary.Name), Clock.Now + (clock.Value?.CertainSkew ?? default));
        return await deadline.AskAsync(
            primary.Name,
            "Reading Zabbix's newest value",
            stop => ZabbixCollection.ReadAsync(deployment.Postgres, node, settings, now, stop)).ConfigureAwait(false);
    }
}
