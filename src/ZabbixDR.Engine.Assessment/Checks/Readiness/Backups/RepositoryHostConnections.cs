using ZabbixDR.Engine.Backups;
using ZabbixDR.Engine.Checks.Trials;
using ZabbixDR.Engine.PgBackRest;
using ZabbixDR.Engine.PgBackRest.Config;

namespace ZabbixDR.Engine.Checks.Readiness.Backups;

/// <summary>
/// WAL goes from a server to the repository host, but a backup connects the other way. So archiving works while no
/// backup can be taken, and a fault of a standby shows only after a failover.
/// </summary>
internal sealed class RepositoryHostConnections : LoginCheck
{
    public override string Id => "backup.connections";

    public override string Title => "Each repository host reaches each PostgreSQL server";

    public override string Tries => "Has pgBackRest on each repository host connect to each server, over TLS or SSH, "
        + "log in to PostgreSQL and list the data directory. It takes no lock, and switches no WAL segment.";

    public override string? NotApplicable(DrTopology topology) =>
        topology.Nodes.Any(node => RepositoryHost.IsHost(topology, node))
            ? Sections.OnlyObserves(topology)
            : "no repository has a host";

    protected override Task<NodeFact<LoginTrial[]>[]> ReadAsync(
        CheckContext context, DeploymentState state, CancellationToken cancellation) => NodeTrials.OnEachAsync(
        state,
        context.Deployment.Nodes.All.Where(node => RepositoryHost.IsHost(state.Topology, node.Definition)),
        "pgBackRest's connections",
        host => FromAsync(context.Deployment, state, host, cancellation));

    private static async Task<LoginTrial[]> FromAsync(
        DeploymentSession deployment, DeploymentState state, INode host, CancellationToken cancellation)
    {
        var own = await deployment.SettingsOf(host, cancellation).PgBackRestAsync().ConfigureAwait(false);
        var servers = await BackupConnections.FindServersAsync(deployment, host, own.Text, cancellation)
            .ConfigureAwait(false);
        var trials = await Task.WhenAll(servers.Select(one => TryAsync(one.Entry, one.Node))).ConfigureAwait(false);

        // An alias of ssh_config cannot be resolved. If just as many of those work, they are the other servers.
        var missing = deployment.Nodes.With(NodeRole.Postgres).Except(servers.Select(one => one.Node)).ToList();
        var aliases = servers.Where((one, index) => one.Node is null && trials[index].IsAccepted).Count();
        return missing.Count <= aliases ? trials : [.. trials, .. missing.Select(server => Missing(server!.Name))];

        LoginTrial To(string? server, string remedy) =>
            new($"pgBackRest's connection from {host.Name} to {server}", remedy);

        LoginTrial Missing(string server) => To(server, $"Add the options pgN-* of {server} to {own.Path}.") with
        {
            Result = new(LoginOutcome.Refused, "no pgN-host names it, so backups fail while it is the primary"),
        };

        async Task<LoginTrial> TryAsync(ServerEntry entry, INode? node)
        {
            if (node is not null && NodeTrials.WhyDown(state, state.Server(node.Name)) is { } down)
            {
                return To(node.Name, "") with { Down = down };
            }

            var (_, failure, _) = await deployment.PgBackRest.ConfigurationOn(host)
                .TryServerAsync(own.Text, entry, cancellation).ConfigureAwait(false);

            // pgBackRest compares the path as text, but only on the primary.
            var option = $"pg{entry.Number}-path";
            var path = own.Text.Find(deployment.PgBackRest.Stanza, option)?.TrimEnd('/');
            if (failure is null && node is not null && state.Topology.Postgres!.DataDirectory is { } data
                && path != data.TrimEnd('/'))
            {
                return To(node.Name, $"Set {option} in {own.Path} to the server's data_directory.") with
                {
                    Result = new(LoginOutcome.Refused, $"{option} is {path}, and the topology has {data}"),
                    IsOptional = true,
                };
            }

            var remedy = PgBackRestErrors.ConnectionRemedy(failure ?? "")
                .Replace("pgN-", $"pg{entry.Number}-", StringComparison.Ordinal);
            var retired = node is null ? $" If that server was retired, remove it from {own.Path}." : "";
            return To(node?.Name ?? entry.Host ?? host.Name, remedy + retired) with
            {
                Result = failure is null ? new(LoginOutcome.Accepted, "") : new(LoginOutcome.Refused, failure),
                IsOptional = node is null,
            };
        }
    }
}
