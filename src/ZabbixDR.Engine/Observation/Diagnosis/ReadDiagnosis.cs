using ZabbixDR.Engine.Deployment;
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
        var histories = deadline.AskAsync(
            null, "Reading the configuration archives", stop => CompanionReading.ReadHistoriesAsync(deployment, stop));
        var nodes = Task.WhenAll(
            state.Nodes.Select(one => NodeDiagnosis.ReadAsync(deployment, state, one, histories, deadline)));
        var servers = Task.WhenAll(state.Servers.Select(one => ReadServerAsync(deployment, state, one, deadline)));
        var values = ReadValuesAsync(deployment, state, deadline);
        var runs = RunDiagnosis.ReadAsync(deployment, state, limit, cancellation);
        await Task.WhenAll(histories, nodes, servers, values, runs).ConfigureAwait(false);
        var diagnosed = new DeploymentState(state.Readings with
        {
            Nodes = await nodes.ConfigureAwait(false),
            Servers = await servers.ConfigureAwait(false),
            Collection = await values.ConfigureAwait(false),
        });
        var kept = diagnosed.Nodes
            .Select(one => NodeDisks.WithKeptDataAsync(diagnosed, deployment.Nodes.Get(one.Name), deadline));
        diagnosed = new(diagnosed.Readings with { Nodes = await Task.WhenAll(kept).ConfigureAwait(false) });
        return RunDiagnosis.With(diagnosed, await runs.ConfigureAwait(false));
    }

    private static async Task<ServerReading> ReadServerAsync(
        DeploymentSession deployment, DeploymentState state, ServerReading server, Deadline deadline)
    {
        var settings = TryEtcdLoginAsync(deployment, state, server, deadline);
        var mayBeRebuilt = state.Primary is { Facts.Value: not null } primary && primary.Name != server.Name
            && state.Topology.Postgres!.MonitorUser is null && state.MemberOf(server) is { IsAnswering: true }
            && (PageDamage.IsOn(state, server) || !state.IsFollowing(server));
        server = !mayBeRebuilt ? server : server with
        {
            Rebuild = await deadline.AskAsync(
                server.Name, "Comparing its WAL", stop => RebuildCheck.ReadAsync(deployment, state, server, stop))
                .ConfigureAwait(false),
        };
        return server with { Settings = await settings.ConfigureAwait(false) };
    }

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

    private static Task<Fact<ZabbixCollection>> ReadValuesAsync(
        DeploymentSession deployment, DeploymentState state, Deadline deadline) =>
        state is { Primary: { Facts.Value: not null } primary, Zabbix.Active: not null }
            && state.Topology.Postgres is { MonitorUser: null } settings
            ? deadline.AskAsync(
                primary.Name,
                "Reading Zabbix's newest value",
                stop => ZabbixCollection.ReadAsync(
                    deployment.Postgres, deployment.Nodes.Get(primary.Name), settings, stop))
            : Task.FromResult<Fact<ZabbixCollection>>(default);
}
