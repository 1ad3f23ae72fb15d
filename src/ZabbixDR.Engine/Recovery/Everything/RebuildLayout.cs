using ZabbixDR.Engine.Observation;
using ZabbixDR.Engine.Recovery.Steps.Configuration;
using ZabbixDR.Engine.Recovery.Steps.Hosts;

namespace ZabbixDR.Engine.Recovery.Everything;

/// <summary>
/// The parts of a rebuild that depend on what runs PostgreSQL. <see cref="HostFilesPlan"/> and
/// <see cref="ClusterRestorePlan"/> have the procedure, and call these at their places.
/// </summary>
internal abstract class RebuildLayout
{
    /// <summary>What the service would do if it started before its data is back.</summary>
    public abstract string EarlyStart { get; }

    /// <summary>What to do instead of a rebuild if a part of the deployment works.</summary>
    public abstract string IfNotLost { get; }

    /// <summary>
    /// Whether it is ordinary that the data directory of a new host has files: the instance that its package has
    /// created, or the restored configuration.
    /// </summary>
    public virtual bool HasInstanceFiles => false;

    /// <summary>Whether no other server can have newer data, so that data which has survived may be used.</summary>
    public virtual bool IsOnlyServer => false;

    public static RebuildLayout Of(DrTopology topology) =>
        topology.Layout().Choose<RebuildLayout>(new ClusterRebuild(), new SingleServerRebuild());

    /// <summary>Checks that the topology has what the rebuild needs.</summary>
    /// <exception cref="DrException">See <see cref="ClusterRestorePlan.Check"/>.</exception>
    public abstract void Check(DeploymentSession deployment);

    /// <summary>Whether a service may not stop by itself, and must be killed then.</summary>
    public virtual bool MayHang(DrTopology topology, string unit) => false;

    /// <summary>The state, with what else tells whether a running server is worth keeping.</summary>
    public virtual Task<DeploymentState> ExamineAsync(
        DeploymentSession deployment, DeploymentState state, CancellationToken cancellation) => Task.FromResult(state);

    /// <summary>The archived node, with the paths at which the host keeps its own files.</summary>
    public virtual Task<ArchivedNode> KeepAsync(
        DeploymentSession deployment, ArchivedNode archived, NewHost host, CancellationToken cancellation) =>
        Task.FromResult(archived);

    /// <summary>Adds what the steps of this layout need to know.</summary>
    public virtual Task<ClusterToRestore> CompleteAsync(
        DeploymentSession deployment, ClusterToRestore facts, ClusterRestoreRequest request, CancellationToken stop) =>
        Task.FromResult(facts);

    public virtual IEnumerable<DrObservation> Observed(ClusterToRestore facts) => [];

    /// <summary>The steps that run while the backup is restored.</summary>
    public virtual IEnumerable<DrPlanStep?> DuringRestore(DeploymentSession deployment, ClusterToRestore facts) => [];

    /// <summary>The nodes on which a Patroni has passwords that the recovered database must accept.</summary>
    public virtual IEnumerable<INode> PatroniNodes(ClusterToRestore facts) => [];

    /// <summary>The steps that correct the settings in the recovered data, while its server is stopped.</summary>
    public abstract IEnumerable<DrPlanStep?> CorrectSettings(ClusterToRestore facts, string user);

    /// <summary>The last checks before the service starts.</summary>
    public virtual IEnumerable<DrPlanStep> BeforeStart(ClusterToRestore facts) => [];

    public virtual DrPlanStep? BeforeZabbix(INode zabbix) => null;
}
