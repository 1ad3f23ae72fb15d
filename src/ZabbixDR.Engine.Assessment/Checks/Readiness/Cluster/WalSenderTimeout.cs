namespace ZabbixDR.Engine.Checks.Readiness.Cluster;

/// <summary>
/// PostgreSQL soon gives up a standby that does not answer. If a site is lost together with the quorum of etcd, Patroni
/// stops the old primary, and the stop waits for the dead standby that long. Nothing is written meanwhile.
/// </summary>
internal sealed class WalSenderTimeout : StateCheck
{
    private static readonly TimeSpan s_longest = TimeSpan.FromSeconds(10);

    public override string Id => "cluster.wal-sender-timeout";

    public override string Title => "A dead standby does not delay a failover";

    public override string Tries => "Reads the wal_sender_timeout in effect on each server.";

    public override StateParts Parts => StateParts.ServerDetails;

    public override IEnumerable<DrCheck> Evaluate(DeploymentState state, CheckThresholds limits) =>
        state.Servers.Where(server => server.Facts.Value is not null)
            .Select(server => Evaluate(server.Name, server.Facts.Value!.StandbyTimeout))
            .Concat(Unexamined.Servers(state.Servers, null));

    internal static DrCheck Evaluate(string server, TimeSpan timeout)
    {
        var expected = $"at most {s_longest.TotalSeconds:0} s";
        var actual = timeout == TimeSpan.Zero ? "no limit" : $"{timeout.TotalSeconds:0.#} s";
        return timeout > TimeSpan.Zero && timeout <= s_longest
            ? Verdict.Pass(server, expected, actual)
            : Verdict.Warn(
                server,
                expected,
                actual,
                "if a site is lost together with etcd's quorum, the old primary cannot stop until this timeout "
                    + "expires, and nothing can be written until then",
                $"Run Set-PatroniConfiguration -Parameter @{{ wal_sender_timeout = '10s' }}. No restart is needed.");
    }
}
