namespace ZabbixDR.Engine.Observation.Drift;

/// <summary>What a plan relies on, for each pair of descriptions. Any other difference does not stop it.</summary>
internal sealed record NeededAgreements(
    Agreement TopologyAndCluster,
    Agreement TopologyAndArchive = Agreement.None,
    Agreement ClusterAndArchive = Agreement.None,
    Agreement Backup = Agreement.None)
{
    public static NeededAgreements None { get; } = new(Agreement.None);

    public Agreement Between(Sides sides) => sides switch
    {
        Sides.TopologyAndCluster => TopologyAndCluster,
        Sides.TopologyAndArchive => TopologyAndArchive,
        Sides.ClusterAndArchive => ClusterAndArchive,
        _ => Backup,
    };
}
