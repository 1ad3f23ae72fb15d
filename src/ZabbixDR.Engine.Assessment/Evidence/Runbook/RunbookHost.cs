using ZabbixDR.Engine.Configuration.Archive;
using ZabbixDR.Engine.Configuration.Paths;
using ZabbixDR.Engine.Etcd.Config;
using ZabbixDR.Engine.Patroni.Config;

namespace ZabbixDR.Engine.Evidence.Runbook;

/// <summary>What the runbook must know of one host. It has no secret.</summary>
/// <param name="Node">The host in the topology.</param>
/// <param name="Paths">Its paths and units; null if it could not be read.</param>
internal sealed record RunbookHost(DrTopologyNode Node, NodePaths? Paths)
{
    /// <summary>The settings of its etcd member; null if it has none, or they could not be read.</summary>
    public EtcdMemberConfig? Etcd { get; init; }

    /// <summary>The settings of its Patroni; null if it has none, or they could not be read.</summary>
    public PatroniFile? Patroni { get; init; }

    /// <summary>The file or directory that these come from.</summary>
    public string? PatroniPath { get; init; }

    /// <summary>The directory of postgresql.conf; null for the data directory.</summary>
    public string? PostgresConfigDirectory { get; init; }

    /// <summary>The enabled units of <see cref="AuxiliaryService"/>.</summary>
    public IReadOnlyList<string> OtherUnits { get; init; } = [];

    /// <summary>The host in its newest configuration archive; null if none can be read.</summary>
    public ManifestNode? Archived { get; init; }

    /// <summary>Why no archive of it can be read; null if one can.</summary>
    public string? ArchiveFailure { get; init; }

    /// <summary>Why it could not be read; null if it was.</summary>
    public string? Failure { get; init; }

    /// <summary>Whether it has a role.</summary>
    public bool Is(NodeRole role) => Node.Roles.Contains(role);

    /// <summary>Reads it. Changes nothing.</summary>
    /// <exception cref="DrException">Those of the node, and of reading etcd's and Patroni's settings.</exception>
    public static async Task<RunbookHost> ReadAsync(DrTopology topology, INode node, CancellationToken cancellation)
    {
        var paths = await new SettingsReader(topology, node, cancellation).PathsAsync().ConfigureAwait(false);
        var roles = node.Definition.Roles;
        var etcd = roles.Contains(NodeRole.Etcd)
            ? await EtcdMemberConfig.ReadAsync(node, paths.EtcdUnit, cancellation).ConfigureAwait(false)
            : null;
        var patroni = roles.Contains(NodeRole.Postgres)
            ? await new SettingsReader(topology, node, cancellation).PatroniAsync().ConfigureAwait(false)
            : null;
        var find = new ObservingCommand("find", "/etc/systemd/system", "-path", "*.wants/*", "-printf", @"%f\n")
        {
            // A directory that the login user may not read.
            AcceptedExitCodes = [0, 1],
        };
        var enabled = (await node.RunAsync(find, cancellation).ConfigureAwait(false)).Lines;
        return new RunbookHost(node.Definition, paths)
        {
            Etcd = etcd,
            Patroni = patroni?.File,
            PatroniPath = patroni?.Path,
            PostgresConfigDirectory = patroni?.Text("postgresql", "config_dir"),
            OtherUnits = [.. AuxiliaryService.Of(topology).SelectMany(service => enabled.Where(service.Is)).Distinct()],
        };
    }
}
