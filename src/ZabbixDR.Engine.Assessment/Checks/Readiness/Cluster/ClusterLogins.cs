using ZabbixDR.Engine.Backups;
using ZabbixDR.Engine.Checks.Trials;
using ZabbixDR.Engine.Cluster;
using ZabbixDR.Engine.Patroni.Config;
using ZabbixDR.Engine.Patroni.Documents;

namespace ZabbixDR.Engine.Checks.Readiness.Cluster;

/// <summary>
/// Each server accepts the logins of Patroni and pgBackRest. Open connections outlive a changed password, rule or
/// firewall, so such a fault shows only at the next restart or failover.
/// </summary>
internal sealed class ClusterLogins : LoginCheck
{
    private const int DefaultPort = 5432;

    public override string Id => "cluster.logins";

    public override string Title => "PostgreSQL accepts new logins from Patroni, the standbys and pgBackRest";

    public override string Tries => "Tries a replication connection from each server to every other server, "
        + "and Patroni's superuser login to its own server, with Patroni's settings. Also tries pgBackRest's login to "
        + "each server, whose data directory must be its pg-path.";

    public override string? NotApplicable(DrTopology topology) =>
        Sections.MissingPatroni(topology) ?? Sections.OnlyObserves(topology);

    /// <summary>pgBackRest refuses a server with another data directory (command/check/common.c).</summary>
    internal static LoginResult WithPath(LoginResult result, string option, string path) =>
        result.Outcome == LoginOutcome.Accepted && result.Text.TrimEnd('/') != path.TrimEnd('/')
            ? new(LoginOutcome.Refused, $"{option} is {path}, and the server's data directory is {result.Text}")
            : result;

    protected override Task<NodeFact<LoginTrial[]>[]> ReadAsync(
        CheckContext context, DeploymentState state, CancellationToken cancellation)
    {
        var deployment = context.Deployment;
        return NodeTrials.AllAsync(
            NodeTrials.OnEachAsync(
                state,
                NodeTrials.Patronis(deployment),
                "Patroni's logins",
                node => OfPatroniAsync(deployment, state, node, cancellation)),
            NodeTrials.OnEachAsync(
                state,
                NodeTrials.PgBackRests(deployment),
                "pgBackRest's login",
                node => OfPgBackRestAsync(deployment, state, node, cancellation)));
    }

    private static async Task<LoginTrial[]> OfPatroniAsync(
        DeploymentSession deployment, DeploymentState state, INode node, CancellationToken cancellation)
    {
        var own = await PatroniLogins.ReadAsync(state.Topology, node, cancellation).ConfigureAwait(false);
        var others = state.Servers.Where(server => server.Name != node.Name).Select(ReplicateAsync);
        return await Task.WhenAll(others.Append(SuperuserAsync(deployment, state, node, own, cancellation)))
            .ConfigureAwait(false);

        async Task<LoginTrial> ReplicateAsync(ServerReading source)
        {
            var address = NodeTrials.AddressOf(state, source);
            var subject = $"the replication login from {node.Name} to PostgreSQL on {source.Name} ({address})";
            var trial = await new LoginTrial(subject, Remedy("replication", own, source.Name))
            {
                Down = NodeTrials.WhyDown(state, source),
                Verifies = new(CapabilityKind.Replication, source.Name),
            }.RunAsync(() => PatroniLogins.TryReplicationAsync(own, node, address, cancellation)).ConfigureAwait(false);

            // The standbys may use all WAL senders. One that reconnects frees its own.
            return trial with { IsOptional = trial.Result?.Outcome == LoginOutcome.Full };
        }
    }

    private static async Task<LoginTrial> SuperuserAsync(
        DeploymentSession deployment, DeploymentState state, INode node, PatroniOnNode own, CancellationToken stop)
    {
        var (postgres, server) = (state.Topology.Postgres!, state.Servers.First(one => one.Name == node.Name));
        var usesSocket = own.Text("postgresql", "use_unix_socket");
        if (usesSocket is null && server.Patroni.Status is not null)
        {
            var (shared, _) = await DrException.TryAsync(() => deployment.Patroni.GetConfigurationAsync(node, stop))
                .ConfigureAwait(false);
            usesSocket = shared?["postgresql"]?["use_unix_socket"]?.ToString();
        }

        var listen = own.Text("postgresql", "listen");
        var address = new DatabaseAddress(
            PatroniWords.IsTrue(usesSocket) ? postgres.SocketDirectory : PatroniLogins.LocalHost(listen),
            PatroniFile.HostAndPort(listen).Port ?? postgres.Port);
        var login = PatroniLogins.Of(own, "superuser", address, PatroniLogins.Database(postgres, own));
        var subject = $"Patroni's superuser login to PostgreSQL on {node.Name} ({address})";
        return await new LoginTrial(subject, Remedy("superuser", own, node.Name))
        {
            Down = NodeTrials.WhyDown(state, server),
            Verifies = new(CapabilityKind.Promotion),
        }.RunAsync(() => login.TryAsync(node, "SELECT 1", stop)).ConfigureAwait(false);
    }

    // A repository host has the options of all servers, and its remote process on each server logs in with them.
    internal static async Task<LoginTrial[]> OfPgBackRestAsync(
        DeploymentSession deployment, DeploymentState state, INode node, CancellationToken cancellation)
    {
        var config = await deployment.SettingsOf(node, cancellation).PgBackRestAsync().ConfigureAwait(false);
        var (stanza, postgres) = (deployment.PgBackRest.Stanza, state.Topology.Postgres!);
        var servers = await BackupConnections.FindServersAsync(deployment, node, config.Text, cancellation)
            .ConfigureAwait(false);
        var trials =
            from one in servers
            let prefix = $"pg{one.Entry.Number}"
            let host = one.Entry.Host
            where host is not null || one.Node is not null
            let server = state.Servers.FirstOrDefault(
                own => one.Node is null ? state.Node(own.Name).IsCalled(host!) : own.Name == one.Node.Name)
            select server is null
                ? Task.FromResult(Trial(host!) with { Down = $"{prefix}-host names no server in the topology file" })
                : TryAsync(prefix, server, isRemote: host is not null);
        var results = await Task.WhenAll(trials).ConfigureAwait(false);
        return results.Length > 0 || !node.Definition.Roles.Contains(NodeRole.Postgres)
            ? results
            : [Trial(node.Name) with { Result = new(LoginOutcome.Refused, $"[{stanza}] has no pg1-path") }];

        string? Option(string prefix, string name) => config.Text.Find(stanza, $"{prefix}-{name}");

        LoginTrial Trial(string server) => new(
            $"pgBackRest's login to PostgreSQL on {server}",
            $"Correct pg-path, pg-port, pg-socket-path and pg-user in {config.Path}, or pg_hba.conf on {server}.");

        Task<LoginTrial> TryAsync(string prefix, ServerReading server, bool isRemote)
        {
            // Where only the repository host takes backups, a server's own file needs no port.
            var usual = !isRemote && config.File.RepositoryHost is not null ? postgres.Port : DefaultPort;
            var port = int.TryParse(Option(prefix, "port"), CultureInfo.InvariantCulture, out var set) ? set : usual;
            var login = new PsqlLogin(
                postgres.User,
                Option(prefix, "socket-path"),
                port,
                Option(prefix, "user"),
                Psql.Connection(postgres, Option(prefix, "database") ?? Psql.MaintenanceDatabase));
            return (Trial(server.Name) with { Down = NodeTrials.WhyDown(state, server) }).RunAsync(async () =>
            {
                var host = deployment.Nodes.Get(server.Name);
                var result = await login.TryAsync(host, "SHOW data_directory", cancellation).ConfigureAwait(false);

                // The server runs, so a socket that is not there means wrong options and no firewall.
                return result.Outcome == LoginOutcome.Unreachable
                    ? new(LoginOutcome.Refused, $"port {port} at {login.Host ?? "the default socket"}: {result.Text}")
                    : WithPath(result, $"{prefix}-path", Option(prefix, "path")!);
            });
        }
    }

    private static string Remedy(string user, PatroniOnNode own, string server) =>
        $"Make the role's password (ALTER ROLE on the primary) and postgresql.authentication.{user} in {own.Path} "
        + $"agree, or correct pg_hba.conf on {server} or the certificate. Then reload Patroni.";
}
