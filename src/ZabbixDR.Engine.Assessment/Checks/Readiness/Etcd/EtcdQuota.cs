namespace ZabbixDR.Engine.Checks.Readiness.Etcd;

/// <summary>At its quota, etcd raises the alarm NOSPACE and refuses writes. Patroni then loses its lock.</summary>
internal sealed class EtcdQuota : StateCheck
{
    private const int WarnPercent = 80;
    private const int FailPercent = 95;

    private static readonly string s_expected = $"below {WarnPercent} % of quota-backend-bytes";

    public override string Id => "etcd.quota";

    public override string Title => "etcd's database is well below its quota";

    public override string Tries => "Reads the size of the database and quota-backend-bytes from each member.";

    public override string? NotApplicable(DrTopology topology) => Sections.MissingEtcd(topology);

    public override StateParts Parts => StateParts.Etcd;

    public override IEnumerable<DrCheck> Evaluate(DeploymentState state, CheckThresholds limits) =>
        state.Readings.Etcd.Select(member => member.Endpoint).Where(endpoint => endpoint.Version is not null)
            .Select(OfMember).Concat(Unexamined.EtcdMembers(state, s_expected));

    private static DrCheck OfMember(EtcdEndpoint member)
    {
        if (member is not { DbSize: { } size, Quota: { } quota })
        {
            const string Metrics = "Make /metrics available on the member's client port. See Test-EtcdEndpoint.";
            return Verdict.Unknown(member.Name, "it does not report its quota", Metrics) with { Expected = s_expected };
        }

        // A negative quota-backend-bytes turns the quota off.
        if (quota <= 0)
        {
            return Verdict.Pass(member.Name, s_expected, $"{ByteSize.ToText(size)}, no quota");
        }

        var percent = size * 100 / quota;
        var actual = $"{ByteSize.ToText(size)} of {ByteSize.ToText(quota)} ({percent} %)";
        if (percent < WarnPercent)
        {
            return Verdict.Pass(member.Name, s_expected, actual);
        }

        var remedy = member.DbSizeInUse < size / 2
            ? "Most of the file is free space. Run etcdctl defrag, on one member at a time."
            : "Run etcdctl compact, then etcdctl defrag on one member at a time. Set auto-compaction-retention, "
                + "or raise quota-backend-bytes.";
        remedy += member.Alarms.Count > 0 ? " Then run etcdctl alarm disarm." : "";
        var finding = $"its database uses {actual}: at the quota, etcd refuses writes, and Patroni loses its lock";
        var fault = Verdict.Fail(member.Name, s_expected, actual, finding, remedy);
        return percent < FailPercent ? fault with { Status = CheckStatus.Warn } : fault;
    }
}
