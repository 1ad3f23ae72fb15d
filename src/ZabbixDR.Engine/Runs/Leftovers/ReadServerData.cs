using ZabbixDR.Engine.Patroni.Config;
using ZabbixDR.Engine.Patroni.Documents;
using ZabbixDR.Engine.Runs.Waits;

namespace ZabbixDR.Engine.Runs.Leftovers;

/// <summary>Reads <see cref="ServerData"/>. What fails on a node is a part of the result, and never an error.</summary>
internal static class ReadServerData
{
    /// <summary>Adds the servers that answer. If none accepts writes, it measures their WAL within the limit.</summary>
    public static async Task<RunLeftovers> AddAsync(
        DeploymentSession deployment, RunLeftovers found, TimeSpan limit, CancellationToken cancellation)
    {
        var topology = deployment.Topology;
        var nodes = topology.Postgres is null ? [] : deployment.Nodes.With(NodeRole.Postgres);
        var read = await Task.WhenAll(nodes.ExceptBy(found.Silent, node => node.Name)
            .Select(node => ReadAsync(deployment, found, node, cancellation))).ConfigureAwait(false);
        if (read.Any(one => one.Server.IsWriter))
        {
            return found with { Servers = [.. read.Select(one => one.Server)] };
        }

        var measuring = read.Select(one => MeasureAsync(one.Server, one.Dump));
        return found with { Servers = await Task.WhenAll(measuring).ConfigureAwait(false) };

        async Task<ServerData> MeasureAsync(ServerData server, ObservingCommand? dump)
        {
            if (dump is null)
            {
                return server;
            }

            var node = deployment.Nodes.Get(server.Name);
            var dumping = DrException.TryAsync(() => node.RunAsync(dump with { TimeLimit = limit }, cancellation));
            var settings = DrException.TryAsync(new SettingsReader(topology, node, cancellation).PatroniAsync);
            await Task.WhenAll(dumping, settings).ConfigureAwait(false);
            var (own, _) = await settings.ConfigureAwait(false);
            server = server with { Settings = own, IsBarred = IsBarred(own) };
            var (printed, failure) = await dumping.ConfigureAwait(false);
            return printed is null
                ? server with { WhyUnmeasured = failure!.Finding }
                : ReadWalEnd.Add(server, printed.Lines);
        }
    }

    // patroni/tags.py. A stopped Patroni has no entry in etcd, so only its file has the tags.
    private static bool IsBarred(PatroniOnNode? patroni) => patroni?.Text("tags", "nofailover") is { } tag
        ? PatroniWords.IsTrue(tag)
        : PatroniWords.Number(patroni?.Text("tags", "failover_priority")) <= 0;

    private static async Task<(ServerData Server, ObservingCommand? Dump)> ReadAsync(
        DeploymentSession deployment, RunLeftovers found, INode node, CancellationToken cancellation)
    {
        ObservingCommand? dump = null;
        var isDamaged = false;
        var server = DrException.TryAsync(() => deployment.Postgres.GetStatusAsync(node, cancellation));
        var unit = DrException.TryAsync(() => UnitReport.ReadAsync(node, found.PatroniUnit, cancellation));
        var control = DrException.TryAsync(ReadControlAsync);
        await Task.WhenAll(server, unit, control).ConfigureAwait(false);
        var (file, unread) = await control.ConfigureAwait(false);
        var read = new ServerData(node.Name, (await server.ConfigureAwait(false)).Value, new(file, unread))
        {
            Patroni = (await unit.ConfigureAwait(false)).Value,
            IsControlDamaged = isDamaged,
        };
        return (read, dump);

        // The move is in the journal before it happens, and an undo may have reversed it.
        async Task<ControlFile?> ReadControlAsync()
        {
            var paths = await deployment.SettingsOf(node, cancellation).PathsAsync().ConfigureAwait(false);
            var user = deployment.Topology.Postgres!.User;
            var left = found.BlockOn(node.Name, NodeRole.Postgres)?.Data;
            var data = left is { Kind: LeftDataKind.Moved, Path: { } aside }
                && await NodeFiles.StatAsync(node, aside, cancellation).ConfigureAwait(false) is not null
                    ? aside
                    : paths.PostgresDataDirectory!;
            var bin = paths.PostgresBinDirectory!;
            var printed = await node.RunAsync(ControlFile.Command(bin, data, user), cancellation).ConfigureAwait(false);
            var values = ControlFile.Parse(printed);
            isDamaged = ControlFile.IsDamaged(printed.Lines.Append(printed.Error));
            dump = values is null ? null : ReadWalEnd.Command(bin, data, values) with { User = user };
            return values;
        }
    }
}
