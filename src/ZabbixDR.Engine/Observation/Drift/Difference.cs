namespace ZabbixDR.Engine.Observation.Drift;

/// <summary>Two descriptions of a deployment.</summary>
internal enum Sides
{
    TopologyAndCluster,
    TopologyAndArchive,
    ClusterAndArchive,

    /// <summary>A backup set or an etcd snapshot, and the cluster or the topology.</summary>
    Backup,
}

/// <summary>A value on which two descriptions of the deployment differ. It holds no secret.</summary>
/// <param name="Sides">The two descriptions.</param>
/// <param name="Subject">The agreements that it breaks.</param>
/// <param name="Node">The node; null if the topology does not have it, or if it concerns all of them.</param>
/// <param name="Name">The setting or the member.</param>
/// <param name="Expected">The value of the first side.</param>
/// <param name="Actual">The value of the second side.</param>
internal sealed record Difference(
    Sides Sides, Agreement Subject, string? Node, string Name, string Expected, string Actual)
{
    /// <summary>The difference in words, with both values.</summary>
    public required string Finding { get; init; }

    /// <summary>The cure. An archive has none of its own: see <see cref="DriftErrors"/>.</summary>
    public string Remedy { get; init; } = "";

    /// <summary>The files that have the second value. They are replaced together or not at all.</summary>
    public IReadOnlyList<string> Files { get; init; } = [];

    public bool IsOfArchive => Sides is Sides.TopologyAndArchive or Sides.ClusterAndArchive;

    public bool Breaks(Agreement agreements) => (Subject & agreements) != 0;
}
