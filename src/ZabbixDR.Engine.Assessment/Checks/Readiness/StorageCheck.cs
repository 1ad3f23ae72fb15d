using ZabbixDR.Engine.Observation.Storage;

namespace ZabbixDR.Engine.Checks.Readiness;

/// <summary>A check of what is lost together with the database host.</summary>
internal abstract class StorageCheck : Check<HostStorage>
{
    protected const string Expected = "on a different host from the database";

    protected const string IfDiskSurvives =
        "If that storage survives the loss of the host, as a SAN does, accept this warning in readiness.accepted.";

    public override StateParts Parts => StateParts.Nodes;

    /// <summary>The paths on the database host that the check needs besides the repositories.</summary>
    protected virtual IEnumerable<string> PathsOf(DrTopology topology) => [];

    protected sealed override Task<HostStorage> ReadAsync(
        CheckContext context, DeploymentState state, CancellationToken cancellation) =>
        HostStorage.ReadAsync(state, context.Servers[0], PathsOf(state.Topology), cancellation);

    /// <summary>Whether the module runs on the database host, and so keeps its own files there.</summary>
    protected static bool RunsOnDatabaseHost(DrTopology topology) =>
        topology.NodesWith(NodeRole.Postgres).Any(node => node.IsLocal);
}
