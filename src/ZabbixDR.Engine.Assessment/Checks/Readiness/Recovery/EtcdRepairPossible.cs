using ZabbixDR.Engine.Recovery.Steps.Etcd;
using ZabbixDR.Engine.Recovery.Steps.Hosts;

namespace ZabbixDR.Engine.Checks.Readiness.Recovery;

/// <summary>
/// Each member could be the survivor of Repair-EtcdQuorum and Invoke-DrFailover. The check asks what their plans ask.
/// </summary>
internal sealed class EtcdRepairPossible : NodeCheck<Fact<string>>
{
    public override string Id => "recovery.etcd-quorum";

    public override string Title => "etcd's quorum can be repaired from each member";

    public override string Tries =>
        "Reads the settings and the data directory of each member as Repair-EtcdQuorum does, and measures the disk "
        + "space for a copy. On each member, runs the probe that -Fenced uses.";

    public override string? NotApplicable(DrTopology topology) => Sections.MissingEtcd(topology);

    public override DrCheck Evaluate(DrTopologyNode node, Fact<string> facts, CheckThresholds limits) =>
        PlanRefusals.Evaluate(node.Name, "Repair-EtcdQuorum can start", facts);

    protected override async Task<Fact<string>> ReadAsync(
        CheckContext context, INode node, CancellationToken cancellation) =>
        await DrException.TryAsync(async () =>
        {
            var paths = await context.Deployment.SettingsOf(node, cancellation).PathsAsync().ConfigureAwait(false);
            var unit = paths.EtcdUnit;
            var member = await MemberToRejoin.ReadAsync(node, unit, run: "", cancellation).ConfigureAwait(false);
            await FencedMember.RehearseAsync(context.Deployment, node.Name.Equals, cancellation).ConfigureAwait(false);
            var size = await member.RequireRoomAsync(cancellation).ConfigureAwait(false);
            return $"{ByteSize.ToText(size)}, settings in {member.Config.ConfigFile ?? unit}";
        }).ConfigureAwait(false);

    protected override IReadOnlyList<INode> Nodes(CheckContext context) => context.Deployment.Nodes.With(NodeRole.Etcd);
}
