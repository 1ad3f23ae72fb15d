namespace ZabbixDR.Engine.Runs.Plans;

/// <summary>
/// Tells to which deployment a plan belongs. The name alone does not tell: a copied topology file often keeps it.
/// </summary>
/// <param name="Name">The name in the topology.</param>
/// <param name="Servers">The addresses of its PostgreSQL servers; none for a deployment without them.</param>
internal sealed record DeploymentIdentity(string Name, IReadOnlyList<string> Servers)
{
    public static DeploymentIdentity Of(DrTopology topology) =>
        new(topology.Name, [.. topology.NodesWith(NodeRole.Postgres).Select(node => node.Address)]);

    public static DeploymentIdentity Of(DrPlan plan) => new(plan.Deployment, plan.Servers);

    /// <summary>
    /// Whether both are the same deployment. One common server is enough, since others may have been added or replaced.
    /// </summary>
    public bool IsSameAs(DeploymentIdentity other) =>
        Name == other.Name
        && (Servers.Count == 0 || other.Servers.Count == 0 || Servers.Intersect(other.Servers).Any());

    /// <inheritdoc/>
    public override string ToString() => Servers.Count == 0 ? Name : $"{Name} ({string.Join(", ", Servers)})";
}
