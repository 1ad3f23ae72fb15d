using ZabbixDR.Engine.Observation.Drift;

namespace ZabbixDR.Engine.Recovery.Steps.Hosts;

/// <summary>What a rebuild needs to agree. Readiness requires the same while the old hosts are still there.</summary>
internal static class RebuildAgreements
{
    // The steps take the paths and the programs from the topology, and the services take them from their files.
    private const Agreement Layout = Agreement.Scope | Agreement.Version | Agreement.Paths;

    /// <summary>
    /// Hosts that join a running cluster. That cluster shows which repositories and secrets are in use, so an outdated
    /// topology does not matter for these.
    /// </summary>
    public static NeededAgreements Joining { get; } = new(
        TopologyAndCluster: Agreement.None,
        TopologyAndArchive: Layout | Agreement.Certificates,
        ClusterAndArchive: Agreement.Addresses | Agreement.Repositories | Agreement.RepositoryKeys | Agreement.Logins
            | Agreement.Certificates);

    /// <summary>
    /// Without a cluster, nothing tells which of two repositories has the newest backups. A wrong key needs no refusal
    /// here: it opens no repository.
    /// </summary>
    public static NeededAgreements AllFiles { get; } = new(
        TopologyAndCluster: Agreement.None,
        TopologyAndArchive: Layout | Agreement.Repositories | Agreement.Logins | Agreement.Certificates);

    /// <summary>The restore of the database, once the files are on the new hosts.</summary>
    public static NeededAgreements Database { get; } = new(Layout | Agreement.Repositories, Backup: Agreement.Version);
}
