using ZabbixDR.Engine.Etcd.Config;
using ZabbixDR.Engine.Nodes.Probes;
using ZabbixDR.Engine.Nodes.Units;
using ZabbixDR.Engine.Zabbix;

namespace ZabbixDR.Engine.Observation;

/// <summary>What the services of a node read at their next start. The checks of one run read each file once.</summary>
internal static class ServiceFiles
{
    public static async Task<NodePaths> PathsAsync(DrTopology topology, INode node, CancellationToken cancellation) =>
        new(topology, await NodePlatform.ReadAsync(node, cancellation).ConfigureAwait(false));

    public static async Task<EtcdStartup> EtcdAsync(DrTopology topology, INode node, CancellationToken cancellation)
    {
        var paths = await PathsAsync(topology, node, cancellation).ConfigureAwait(false);
        return await EtcdStartup.ReadAsync(node, paths.EtcdUnit, cancellation).ConfigureAwait(false);
    }

    public static Task<ZabbixStartup> ZabbixAsync(DrTopology topology, INode node, CancellationToken cancellation) =>
        SharedReads.ReadAsync(
            (node, nameof(ZabbixStartup)),
            async stop =>
            {
                var paths = await PathsAsync(topology, node, stop).ConfigureAwait(false);
                var unit = await UnitDefinition.ReadAsync(node, paths.ZabbixServerUnit, stop).ConfigureAwait(false);
                var path = paths.ZabbixServerConfigFile;
                var file = await ZabbixServerFile.ReadAsync(node, path, stop).ConfigureAwait(false);
                return new ZabbixStartup(unit, path, file ?? throw Missing(node, path));
            },
            cancellation);

    public static async Task<(PgBouncerFile File, UnitDefinition Unit, string Account)> PoolerAsync(
        PoolerSettings pooler, INode node, CancellationToken cancellation)
    {
        var unit = await UnitDefinition.ReadAsync(node, pooler.Unit, cancellation).ConfigureAwait(false);
        unit = unit with
        {
            User = await ReaderOfAsync(node, unit.User, pooler.ConfigFile, cancellation).ConfigureAwait(false),
        };
        var file = await PgBouncerFile
            .ReadAsync(pooler.ConfigFile, path => NodeFiles.ReadTextAsync(node, path, cancellation, unit.User))
            .ConfigureAwait(false) ?? throw Missing(node, pooler.ConfigFile);
        return (file, unit, unit.User == "root" ? file["user"] ?? unit.User : unit.User);
    }

    /// <summary>
    /// The account that reads a service's file. An init script, or a unit that is missing, names no user. The file's
    /// owner chooses further paths and addresses in it, so root must not act on them.
    /// </summary>
    public static async Task<string> ReaderOfAsync(
        INode node, string unitUser, string path, CancellationToken cancellation) => unitUser == "root"
        ? (await NodeFiles.StatAsync(node, path, cancellation).ConfigureAwait(false))?.Owner ?? unitUser
        : unitUser;

    /// <summary>Runs queries in one session, in their order. Each returns two texts a row.</summary>
    public static Task<List<(string Name, string Value)>> AskPostgresAsync(
        DeploymentSession deployment, INode node, string[] queries, CancellationToken cancellation)
    {
        const string Tried = "Reading PostgreSQL's configuration";
        return deployment.Postgres.ReadInAsync(node, PostgresClient.MaintenanceDatabase, QueryAsync, cancellation);

        async Task<List<(string Name, string Value)>> QueryAsync(PostgresSession session, CancellationToken stop)
        {
            var rows = new List<(string, string)>();
            foreach (var query in queries)
            {
                rows.AddRange(await session
                    .QueryAsync(Tried, query, row => (row.SafeString(0), row.SafeString(1)), stop)
                    .ConfigureAwait(false));
            }

            return rows;
        }
    }

    /// <summary>Whether a failure is the profile Observe at work: these files have passwords.</summary>
    public static bool IsForbidden(DrTopology topology, DrException failure) =>
        topology.Postgres?.MonitorUser is not null
        && failure.Kind is DrErrorKind.Permission or DrErrorKind.Authentication;

    private static DrException Missing(INode node, string path) =>
        NodeFileErrors.NodeFileMissing(node.Name, $"Reading {path}", "the file does not exist");
}
