using ZabbixDR.Engine.Checks.Trials;
using ZabbixDR.Engine.Cluster;
using ZabbixDR.Engine.Etcd.Config;
using ZabbixDR.Engine.Nodes.Probes;

namespace ZabbixDR.Engine.Checks.Readiness.Etcd;

/// <summary>
/// The certificates of etcd and of its clients do not expire soon. Without them, Patroni loses etcd. etcd reads its
/// certificate files at each handshake, so a peer is served what the file has.
/// </summary>
internal sealed class EtcdCertificates : CertificateCheck
{
    public override string Id => "etcd.certificates";

    public override string Title => "No certificate for etcd expires soon";

    public override string Tries => "Reads the certificate that each member serves, and the certificate, key and CA "
        + "files that each member, each Patroni and this machine use for etcd.";

    public override string? NotApplicable(DrTopology topology) => Sections.MissingEtcd(topology);

    protected override async Task<NodeFact<CertificateReading[]>[]> ReadAsync(
        CheckContext context, DeploymentState state, CancellationToken cancellation)
    {
        var (deployment, etcd) = (context.Deployment, state.Topology.Etcd!);
        var files = await NodeTrials.AllAsync(
            NodeTrials.OnEachAsync(
                state,
                deployment.Nodes.With(NodeRole.Etcd),
                "etcd's certificates",
                node => OfMemberAsync(state, node, cancellation)),
            NodeTrials.OnEachAsync(
                state,
                NodeTrials.Patronis(deployment),
                "Patroni's certificates for etcd",
                node => OfPatroniAsync(state, node, cancellation))).ConfigureAwait(false);

        // What a member serves is known even where its files are not.
        var servedOnly = files.Where(one => one.Fact.Value is null).DistinctBy(one => one.Node)
            .Select(one => one with { Fact = new([.. Served(state, one.Node!)]) });
        var own = OfThisMachine(new("client certificate", etcd.CertFile), CertificateFile.Authority(etcd.CaFile));
        return [.. servedOnly, .. files, own];
    }

    private static IEnumerable<CertificateReading> Served(DeploymentState state, string node) =>
        from member in state.Readings.Etcd
        where member.Name == node && member.Endpoint.CertificateExpiresAt is not null
        let life = new CertificateLife("", "", DateTimeOffset.MinValue, member.Endpoint.CertificateExpiresAt!.Value)
        select new CertificateReading("the server certificate that etcd serves", [life]);

    private static async Task<CertificateReading[]> OfMemberAsync(
        DeploymentState state, INode node, CancellationToken cancellation)
    {
        var own = await new SettingsReader(state.Topology, node, cancellation).EtcdAsync().ConfigureAwait(false);
        var read = await EtcdCertificateFiles.ReadAsync(node, own, cancellation).ConfigureAwait(false);
        return [.. Served(state, node.Name), .. read];
    }

    private static async Task<CertificateReading[]> OfPatroniAsync(
        DeploymentState state, INode node, CancellationToken cancellation)
    {
        var own = await PatroniLogins.ReadAsync(state.Topology, node, cancellation).ConfigureAwait(false);
        CertificateFile[] files =
        [
            new("client certificate", own.File.EtcdCertFile, own.File.EtcdKeyFile),
            CertificateFile.Authority(own.File.EtcdCaFile),
        ];
        return await CertificateReading.ReadAsync(node, "Patroni", own.User, files, cancellation).ConfigureAwait(false);
    }
}
