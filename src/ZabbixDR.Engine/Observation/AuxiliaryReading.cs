using ZabbixDR.Engine.Configuration.References;
using ZabbixDR.Engine.Configuration.Services;

namespace ZabbixDR.Engine.Observation;

/// <summary>
/// The services of a node beside those of its roles, compared with its archives. The scenario, readiness and the
/// rebuild all ask this. See <see cref="HostServices"/>.
/// </summary>
/// <param name="Services">The services that it has.</param>
/// <param name="Lost">The units that it lacks, and that <see cref="Archive"/> has.</param>
internal sealed record AuxiliaryReading(IReadOnlyList<ServiceReading> Services, IReadOnlyList<string> Lost)
{
    // A reading needs a role. No rule for a role's own service applies to this one.
    private const NodeRole AnyRole = NodeRole.Frontend;

    /// <summary>The archive that says which services it should have; null if none could be read.</summary>
    public string? Archive { get; init; }

    /// <summary>The units that a backup has reported as lost, and that no archive on this machine has.</summary>
    public IReadOnlyList<string> LostWithoutArchive { get; init; } = [];

    /// <inheritdoc cref="ServiceHistory.FrontendFile"/>
    public string? FrontendFile { get; init; }

    /// <summary>The services that are stopped, have failed, or keep restarting.</summary>
    public IEnumerable<ServiceReading> Down => Services.Where(IsDown);

    public static bool IsDown(ServiceReading service) =>
        service.ActiveState is not ("active" or "reloading") || service.IsLooping;

    /// <summary>Whether Zabbix may reach its database through a unit.</summary>
    public static bool IsLoadBalancer(string unit) => ReferenceOrigins.LoadBalancers.Contains(unit);

    /// <summary>Reads what the archives say about each node. One that cannot be read says nothing.</summary>
    public static async Task<IReadOnlyDictionary<string, ServiceHistory>> ReadHistoriesAsync(
        DeploymentSession deployment, CancellationToken cancellation)
    {
        var topology = deployment.Topology;
        var histories = topology.Nodes.ToDictionary(node => node.Name, _ => new ServiceHistory(topology));
        if (topology.Configuration?.Directory is { } directory)
        {
            _ = await DrException.TryAsync(
                async () =>
                {
                    await deployment.Configuration.FollowAsync(directory, histories, cancellation)
                        .ConfigureAwait(false);
                    return histories;
                }).ConfigureAwait(false);
        }

        return histories;
    }

    /// <summary>Reads a node once for all checks of a run.</summary>
    /// <exception cref="DrException">Those of <see cref="INode"/>.</exception>
    public static async Task<AuxiliaryReading> ReadSharedAsync(
        DeploymentSession deployment, INode node, CancellationToken cancellation)
    {
        var histories = await SharedReads
            .ReadAsync((deployment, nameof(ServiceHistory)), stop => ReadHistoriesAsync(deployment, stop), cancellation)
            .ConfigureAwait(false);
        return await SharedReads.ReadAsync(
            (node, nameof(AuxiliaryReading)),
            stop => ReadAsync(deployment.Topology, node, histories[node.Name], stop),
            cancellation).ConfigureAwait(false);
    }

    /// <exception cref="DrException">Those of <see cref="INode"/>.</exception>
    public static async Task<AuxiliaryReading> ReadAsync(
        DrTopology topology, INode node, ServiceHistory history, CancellationToken cancellation)
    {
        var host = await HostServices.ReadAsync(node, topology, cancellation).ConfigureAwait(false);
        var (lost, unarchived) = history.LostOn(host);

        // A vendor's agent may have a unit there too. Only one that is archived belongs to the deployment.
        var archived = history.Archived(host.DefaultFiles);
        var units = host.Units.Where(unit => HostServices.IsKnown(unit, topology) || archived.Contains(unit));
        var services = await ServiceReading.ReadAsync(node, [.. units.Select(unit => (AnyRole, unit))], cancellation)
            .ConfigureAwait(false);
        return new(services, lost)
        {
            Archive = history.Archive,
            LostWithoutArchive = unarchived,
            FrontendFile = history.FrontendFile,
        };
    }
}
