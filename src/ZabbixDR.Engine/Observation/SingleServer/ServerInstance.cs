namespace ZabbixDR.Engine.Observation.SingleServer;

/// <summary>
/// Whether a single server is the one that the topology describes. A host can have several instances, and nobody else
/// vouches for this one. A recovery would otherwise stop one instance and replace the data of another.
/// </summary>
/// <param name="Manager">The program that manages its data; null if there is none.</param>
/// <param name="Objection">Why no command may rely on the server; null if nothing speaks against it.</param>
internal sealed record ServerInstance(ForeignManager? Manager, DrException? Objection)
{
    private static readonly string s_script = NodeScript.Read("read-instance.sh");

    /// <summary>Reads it. A member of a cluster has none: its Patroni vouches for it.</summary>
    /// <exception cref="DrException">Those of <see cref="INode"/>.</exception>
    public static Func<CancellationToken, Task<ServerInstance>>? Reader(DeploymentSession deployment, INode node) =>
        deployment.Layout.Choose<Func<CancellationToken, Task<ServerInstance>>?>(
            cluster: null, singleServer: stop => ReadAsync(deployment.Topology, node, stop));

    private static async Task<ServerInstance> ReadAsync(DrTopology topology, INode node, CancellationToken cancellation)
    {
        // A login that only observes cannot read these files, and changes nothing either.
        if (topology.Postgres is not { MonitorUser: null } postgres)
        {
            return new(null, null);
        }

        var paths = await new SettingsReader(topology, node, cancellation).PathsAsync().ConfigureAwait(false);
        var (data, config) = (paths.PostgresDataDirectory!, paths.PostgresConfigDirectory!);
        var socket = $"{postgres.SocketDirectory}/.s.PGSQL.{postgres.Port}";
        var compare = new ObservingCommand("sh", "-c", s_script, "zabbixdr", socket, data, config, paths.DatabaseUnit)
        {
            IsQuick = true,
            User = postgres.User,
            Title = "a script that compares the running server with the topology",
        };
        var comparing = node.RunAsync(compare, cancellation);
        var searching = ForeignManager.FindAsync(node, data, config, postgres.User, cancellation);
        await Task.WhenAll(comparing, searching).ConfigureAwait(false);
        var manager = await searching.ConfigureAwait(false);
        var difference = (await comparing.ConfigureAwait(false)).Output.Trim().Split(' ', 2) switch
        {
            ["standby", var file] => ServerIsStandby(node, file),
            [var key, var value] => ServerDiffers(node, socket, key, value),
            _ => null,
        };
        return new(manager, manager?.Refusal(node.Name) ?? difference);
    }

    /// <error>The server that the topology declares as a single server is a standby of another server.</error>
    private static DrException ServerIsStandby(INode node, string file) => DrException.Of(
        DrErrorKind.Precondition,
        node.Name,
        "Comparing PostgreSQL with the topology",
        $"the server is a standby, as {file} shows, and another server may accept writes",
        "Give the role postgres to the primary in the topology file. If there is none, promote this server first.");

    /// <error>The running server has a data directory, configuration or unit that differs from the topology.</error>
    private static DrException ServerDiffers(INode node, string socket, string key, string value) => DrException.Of(
        DrErrorKind.Precondition,
        node.Name,
        "Comparing PostgreSQL with the topology",
        $"postgres.{key} does not match the server at {socket}, which has {value}",
        $"If this is Zabbix's server, set postgres.{key} to that value. Otherwise correct postgres.port. "
            + "Then run Connect-DrDeployment again.");
}
