namespace ZabbixDR.Engine.Checks.Readiness.Etcd;

/// <summary>
/// etcd can be read without a quorum. A login by password needs a quorum, so this takes a client certificate of the
/// user root.
/// </summary>
internal sealed class EtcdWithoutQuorum : Check<IReadOnlyList<NodeAnswer<string>>>
{
    private const string Expected = "reading without a login";
    private const string Remedy = "Issue a client certificate with CN=root from etcd's CA, and set it as "
        + "etcd.certFile and etcd.keyFile in the topology file. The members need --client-cert-auth.";

    public override string Id => "etcd.certificate";

    public override string Title => "etcd can be read without a quorum";

    public override string Tries => "Reads from each healthy member without a password login.";

    public override string? NotApplicable(DrTopology topology) => Sections.MissingEtcd(topology);

    public override StateParts Parts => StateParts.Etcd;

    public override IEnumerable<DrCheck> Evaluate(
        DeploymentState state, IReadOnlyList<NodeAnswer<string>> facts, CheckThresholds limits)
    {
        var tried = facts.Select(one => one.Value is { } refusal
            ? Evaluate(refusal.Length > 0 ? refusal : null) with { Node = one.Node }
            : one.Unknown(Expected));
        var others =
            from member in state.Readings.Etcd
            where member.Endpoint.State != EtcdEndpointState.Healthy
            let finding = member.Endpoint.Reason ?? "it is not healthy"
            let unknown = Verdict.Unknown(member.Name, finding, "See Test-EtcdEndpoint.") with { Expected = Expected }
            select unknown.Because(member.Members.Unknown);
        return tried.Concat(others);
    }

    protected override Task<IReadOnlyList<NodeAnswer<string>>> ReadAsync(
        CheckContext context, DeploymentState state, CancellationToken cancellation)
    {
        var healthy = state.Readings.Etcd.Where(member => member.Endpoint.State == EtcdEndpointState.Healthy);
        return context.ReadEachAsync(
            healthy.Select(member => context.Deployment.Nodes.Get(member.Name)), RefusalAsync, cancellation);

        async Task<string> RefusalAsync(INode node, CancellationToken stop) =>
            await context.Deployment.Etcd.AgainstReadingWithoutLoginAsync(node.Name, stop).ConfigureAwait(false) ?? "";
    }

    internal static DrCheck Evaluate(string? refusal) => refusal is null
        ? Verdict.Pass(null, Expected, "possible")
        : Verdict.Warn(
            null,
            Expected,
            "refused",
            $"without a quorum, etcd accepts no password, and no client certificate gives access ({refusal}). "
            + "Then no snapshot can be saved, and there is no way to read which server Patroni may promote",
            Remedy);
}
