using ZabbixDR.Engine.PgBackRest;
using ZabbixDR.Engine.PgBackRest.Config;

namespace ZabbixDR.Engine.Backups;

/// <summary>Tries the connections of a backup with a configuration file that is not in use yet.</summary>
/// <param name="node">The node of the file.</param>
/// <param name="withIncluded">Whether pgBackRest reads included files too.</param>
internal sealed class ConnectionsOfNewFile(DeploymentSession deployment, INode node, string path, bool withIncluded)
{
    /// <summary>
    /// Refuses a file with which fewer servers are reached. A connection that fails either way is only a warning: the
    /// hosts get their files one after the other, and a server may be down.
    /// </summary>
    /// <exception cref="DrException"><c>ServerConnectionFailed</c>, and those of <see cref="INode"/>.</exception>
    public async Task RequireAsync(ConfigurationText before, ConfigurationText after, CancellationToken cancellation)
    {
        var reader = deployment.PgBackRest.ConfigurationOn(node);
        var tried = await TryAllAsync(reader.With(path, withIncluded), after).ConfigureAwait(false);
        if (Array.FindAll(tried, one => one.Failure is not null) is [_, ..] failed)
        {
            var old = await TryAllAsync(reader, before).ConfigureAwait(false);
            var down = old.Where(one => !Works(one)).Select(one => one.Server.Host);
            var fresh = Array.Find(failed, one => !down.Contains(one.Server.Host));
            if (fresh is not null && old.Count(Works) > tried.Count(Works))
            {
                throw Refusal(node, fresh);
            }

            foreach (var (server, failure, _) in failed.Where(one => one.IsBroken))
            {
                deployment.Notices.Add($"pgBackRest on {node.Name} cannot reach {server.Host}: {failure}. "
                    + PgBackRestErrors.ConnectionRemedy(failure!));
            }
        }

        var hosts = deployment.Nodes.All.Where(one => RepositoryHost.IsHost(deployment.Topology, one.Definition));
        foreach (var host in hosts.Where(one => one != node && node.Definition.Roles.Contains(NodeRole.Postgres)))
        {
            await RequireFromAsync(host, cancellation).ConfigureAwait(false);
        }

        Task<ServerConnection[]> TryAllAsync(ConfigurationReader with, ConfigurationText text) => Task.WhenAll(
            ServerEntry.In(text, deployment.PgBackRest.Stanza).Where(entry => entry.Host is not null)
                .Select(entry => with.TryServerAsync(text, entry, cancellation)));
    }

    private static bool Works(ServerConnection connection) => connection.Failure is null;

    // The process that a repository host starts on a server reads that server's file.
    private async Task RequireFromAsync(INode host, CancellationToken cancellation)
    {
        var own = await DrException.UnlessAbsentAsync(deployment.SettingsOf(host, cancellation).PgBackRestAsync)
            .ConfigureAwait(false);
        var text = own?.Text ?? ConfigurationText.Parse("");
        var servers = await BackupConnections.FindServersAsync(deployment, host, text, cancellation)
            .ConfigureAwait(false);
        var reader = deployment.PgBackRest.ConfigurationOn(host);
        foreach (var (entry, _) in servers.Where(one => one.Node == node))
        {
            var option = $"--pg{entry.Number}-host-config";
            string[] included = withIncluded ? [$"{option}-include-path={PgBackRestSources.Folder}"] : [];
            var tried = await reader.TryServerAsync(text, entry, cancellation, [$"{option}={path}", .. included])
                .ConfigureAwait(false);
            if (!Works(tried) && Works(await reader.TryServerAsync(text, entry, cancellation).ConfigureAwait(false)))
            {
                throw Refusal(host, tried);
            }
        }
    }

    private DrException Refusal(INode from, ServerConnection failed) => PgBackRestErrors
        .ServerConnectionFailed(
            node.Name, $"Connecting from {from.Name} to {failed.Server.Host} with the new file", failed.Failure!)
        .With("The current file works and is kept. Correct the topology file, or install the new one with -Force.");
}
