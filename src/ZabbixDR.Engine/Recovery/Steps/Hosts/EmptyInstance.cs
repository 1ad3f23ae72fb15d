using ZabbixDR.Engine.Observation;
using ZabbixDR.Engine.Runs.Leftovers;

namespace ZabbixDR.Engine.Recovery.Steps.Hosts;

/// <summary>
/// Debian's package creates and starts an instance of PostgreSQL, so a new host has a server that accepts writes. A
/// rebuild may stop that one and move it aside, but no server that has data.
/// </summary>
internal static class EmptyInstance
{
    // Plans store this name.
    private const string Observation = "empty instance";

    // A server whose database was dropped has no tables either. It archives, and its last WAL is still needed.
    // 16384 is FirstNormalObjectId: initdb creates all objects below it.
    private const string Proof =
        """
        SELECT timeline_id, system_identifier FROM pg_control_checkpoint(), pg_control_system()
        WHERE NOT pg_is_in_recovery() AND current_setting('archive_mode') = 'off'
        AND NOT EXISTS (SELECT FROM pg_database WHERE datname NOT IN ('postgres', 'template0', 'template1'))
        AND NOT EXISTS (SELECT FROM pg_class WHERE oid >= 16384)
        """;

    /// <summary>The state, in which each server that is proven to be empty says so.</summary>
    public static async Task<DeploymentState> AddAsync(
        DeploymentSession deployment, DeploymentState state, CancellationToken cancellation)
    {
        var servers = await Task.WhenAll(state.Servers.Select(ExamineAsync)).ConfigureAwait(false);
        return new DeploymentState(state.Readings with { Servers = servers });

        async Task<ServerReading> ExamineAsync(ServerReading server)
        {
            if (server.Postgres is { Unknown: null, IsStopped: true })
            {
                return server;
            }

            var (status, _) = await DrException.TryAsync(() => ProveAsync(deployment, server, cancellation))
                .ConfigureAwait(false);
            return status is null ? server : server with { Postgres = ServerState.Of(status), IsEmpty = true };
        }
    }

    /// <summary>The system identifiers of the empty servers, for the plan.</summary>
    public static IEnumerable<DrObservation> Observed(DeploymentState state) =>
        from server in state.Servers
        where server.IsEmpty
        select new DrObservation(Observation, server.Postgres.Status!.SystemIdentifier);

    /// <summary>The servers without those that a plan has found empty. These do not supersede its run.</summary>
    public static RunLeftovers Without(RunLeftovers found, DrPlan plan)
    {
        var empty = plan.Observed.Where(fact => fact.Name == Observation).Select(fact => fact.Value);
        return found with { Servers = [.. found.Servers.Where(one => !empty.Contains(one.Status?.SystemIdentifier))] };
    }

    private static async Task<PostgresStatus?> ProveAsync(
        DeploymentSession deployment, ServerReading server, CancellationToken cancellation)
    {
        var (node, settings) = (deployment.Nodes.Get(server.Name), deployment.Topology.Postgres!);
        if (server.Postgres.Unknown is not null)
        {
            settings = await AsStartedAsync(deployment.Topology, node, cancellation).ConfigureAwait(false);
        }

        var row = await Psql.OnCluster(settings, Proof).ReadAsync(node, cancellation).ConfigureAwait(false);
        return row.Split('|') is [var timeline, var identifier]
            ? new(IsInRecovery: false, int.Parse(timeline, CultureInfo.InvariantCulture), null, identifier)
            : null;
    }

    // The package's instance has the default port and socket, which need not be those of the lost server.
    private static async Task<PostgresSettings> AsStartedAsync(DrTopology topology, INode node, CancellationToken stop)
    {
        var paths = await new SettingsReader(topology, node, stop).PathsAsync().ConfigureAwait(false);
        var postgres = topology.Postgres!;
        var text = await NodeFiles
            .ReadTextAsync(node, $"{paths.PostgresDataDirectory}/postmaster.pid", stop, postgres.User)
            .ConfigureAwait(false);
        return text?.Split('\n') is [_, _, _, var port, ['/', ..] socket, ..]
            && int.TryParse(port, CultureInfo.InvariantCulture, out var number)
            ? postgres with { Port = number, SocketDirectory = socket }
            : postgres;
    }
}
