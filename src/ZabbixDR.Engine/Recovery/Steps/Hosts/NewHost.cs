using ZabbixDR.Engine.Configuration.Packages;
using ZabbixDR.Engine.Nodes.Probes;
using ZabbixDR.Engine.Recovery.Acceptance;
using ZabbixDR.Engine.Recovery.Steps.Addresses;

namespace ZabbixDR.Engine.Recovery.Steps.Hosts;

/// <summary>A host that takes the place of a lost node, before anything is known about its configuration.</summary>
/// <param name="Paths">Its paths and units.</param>
/// <param name="Missing">What must be installed or removed first, in words.</param>
internal sealed record NewHost(INode Node, NodePaths Paths, IReadOnlyList<string> Missing)
{
    // Debian's package of PostgreSQL makes a cluster in Patroni's data directory, unless createcluster.conf forbids it.
    // At the next boot, it would start there before Patroni. A single server's own instance is fenced instead, and
    // another one must leave it its port. That one may have the newest data, as on the way back from a major upgrade.
    private const string Script =
        """
        data=$1 own=$2 port=$3
        for file in /etc/postgresql/*/*/postgresql.conf; do
            if [ -e "${file%.conf}.base.conf" ] || [ "${file%/*}" = "$own" ]; then continue; fi
            if grep -qs -e "^data_directory *= *'$data'" ${own:+-e "^port *= *$port\b"} "$file"; then
                cluster=${file#/etc/postgresql/} cluster=${cluster%/postgresql.conf}
                unit=postgresql@${cluster%/*}-${cluster#*/}.service
                if [ -z "$own" ]; then
                    echo "the removal of the package's own cluster (pg_dropcluster --stop ${cluster%/*} ${cluster#*/})"
                elif [ "$(readlink "/etc/systemd/system/$unit")" != /dev/null ]; then
                    echo "a mask on another instance with the same port or data (systemctl mask --now $unit)"
                fi
            fi
        done
        """;

    /// <summary>The services of the node's roles.</summary>
    public IReadOnlyList<string> Units => UnitsOf(Node, Paths);

    /// <summary>The mounts and timers that the administrator had written and enabled on the old host.</summary>
    public IReadOnlyList<string> OwnUnits { get; init; } = [];

    /// <summary>The other services of the old host that can be started here.</summary>
    public IReadOnlyList<string> Services { get; init; } = [];

    public CronPause? Cron => CronPause.Of(this, Services);

    /// <summary>The services beside the roles that the old host had, and that are missing or down here.</summary>
    public IReadOnlyList<string> LostServices { get; init; } = [];

    /// <summary>
    /// The archive's files. All are put into effect, not only those that differ: an abandoned run may have restored
    /// them.
    /// </summary>
    public IReadOnlyList<string> ArchivedFiles { get; init; } = [];

    /// <summary>The named paths of the archive whose owner or group this host lacks. They are left out.</summary>
    public IReadOnlyList<string> Unowned { get; init; } = [];

    public LayoutToRestore Layout { get; init; } = LayoutToRestore.None;

    public HostMove Move { get; init; } = HostMove.None;

    /// <summary>Whether all that is missing are users and groups.</summary>
    public bool LacksOnlyAccounts { get; init; }

    /// <summary>What it lacks of the needs that do not stop a rebuild.</summary>
    public IReadOnlyList<string> Optional { get; init; } = [];

    /// <summary>The packages of the old host that this one lacks.</summary>
    public PackageList Packages { get; init; } = PackageList.Of(null);

    /// <summary>What the plan says about them.</summary>
    public IReadOnlyList<DrObservation> Notices { get; init; } = [];

    /// <summary>How its Zabbix server differs from that of the old host; null if the major version is equal.</summary>
    public SchemaMismatch? Zabbix { get; init; }

    /// <summary>The units that are enabled already.</summary>
    public IReadOnlyList<string> Enabled { get; init; } = [];

    /// <summary>What the old host had and this one lacks, without being needed for the rebuild.</summary>
    public IReadOnlyList<string> Differences { get; init; } = [];

    /// <summary>Checks several hosts. If some of them cannot be used, the error names all of these.</summary>
    /// <exception cref="DrException"><c>HostsNotPrepared</c>, and those of a single host.</exception>
    public static async Task<IReadOnlyList<NewHost>> LookAsync(
        DeploymentSession deployment, IReadOnlyList<INode> nodes, CancellationToken cancellation)
    {
        var looking = nodes.Select(node => DrException.TryAsync(() => LookAsync(deployment, node, cancellation)));
        var found = await Task.WhenAll(looking).ConfigureAwait(false);
        var failures = nodes.Zip(found, (node, look) => (node.Name, look.Failure!))
            .Where(one => one.Item2 is not null).ToList();
        return failures switch
        {
            [] => [.. found.Select(look => look.Value!)],
            [var (_, only)] => throw only,
            _ => throw SiteErrors.HostsNotPrepared(new NodeFailures(failures), failures[0].Item2.Kind),
        };
    }

    /// <summary>Checks that the host is the one that the topology names, and what is in the way.</summary>
    /// <exception cref="DrException">
    /// <c>OtherMachine</c>, and those of a host that does not answer or refuses the login.
    /// </exception>
    public static async Task<NewHost> LookAsync(
        DeploymentSession deployment, INode node, CancellationToken cancellation)
    {
        await NodeIdentity.ProveAsync(node, cancellation).ConfigureAwait(false);
        var paths = await deployment.SettingsOf(node, cancellation).PathsAsync().ConfigureAwait(false);
        if (!node.Definition.Roles.Contains(NodeRole.Postgres))
        {
            return new NewHost(node, paths, []);
        }

        var port = $"{deployment.Topology.Postgres?.Port}";
        string[] own = [paths.PostgresDataDirectory!, paths.PostgresConfigDirectory ?? "", port];
        var look = new ObservingCommand("sh", ["-c", Script, "zabbixdr", .. own])
        {
            Title = "a script that looks for the package's own cluster",
        };
        var missing = (await node.RunAsync(look, cancellation).ConfigureAwait(false)).Lines;
        return new NewHost(node, paths, [.. missing.Where(line => line.Length > 0)]);
    }

    private static string[] UnitsOf(INode node, NodePaths paths) =>
        [.. node.Definition.Roles.Select(paths.UnitOf).OfType<string>()];
}
