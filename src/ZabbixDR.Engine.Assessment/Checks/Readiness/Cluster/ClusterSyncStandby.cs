namespace ZabbixDR.Engine.Checks.Readiness.Cluster;

/// <summary>
/// With synchronous replication, Zabbix's commits wait for a standby. Otherwise the loss of the primary loses data.
/// </summary>
internal sealed class ClusterSyncStandby : StateCheck
{
    private const string Expected = "at least 1 running";

    public override string Id => "cluster.sync-standby";

    public override string Title => "A synchronous standby follows the primary";

    public override string Tries =>
        "Reads pg_stat_replication on the primary, and each setting of synchronous_commit that Zabbix's connections "
        + "get.";

    public override StateParts Parts => StateParts.Zabbix | StateParts.Etcd;

    public override IEnumerable<DrCheck> Evaluate(DeploymentState state, CheckThresholds limits) =>
        state.Patroni is { SynchronousMode: PatroniSynchronousMode.Off }
            ? [Verdict.Skipped(null, "synchronous_mode is off: replication is asynchronous")]
            : Unexamined.Hosts(state, Expected).Prepend(OfStandbys(state));

    private static DrCheck OfStandbys(DeploymentState state)
    {
        if (state.Primary is not { } primary)
        {
            return WithoutPrimary(state, Expected);
        }

        if (CommitLoss.OfSettings(state, primary) is { IsPossible: true, Why: var setting })
        {
            const string TurnOn =
                "Set synchronous_commit to on there. Zabbix's connections use it after they reconnect.";
            return Verdict.Fail(primary.Name, Expected, "commits do not wait", setting, TurnOn);
        }

        if (state.Patroni?.SynchronousMode is null && primary.Facts.Value is { SynchronousStandbyNames: "" })
        {
            return Unexamined.Patroni(state, Expected);
        }

        // A host that has just lost its power is still a standby for the primary.
        var standbys = AnsweringStandbys(state).FindAll(state.IsFollowing);
        var losses = standbys.Select(server => (server.Name, Loss: CommitLoss.Of(state, server, standbys))).ToList();
        if (losses.FindAll(one => one.Loss.IsPossible is false) is [var (first, _), ..] safe)
        {
            return Verdict.Pass(first, Expected, string.Join(", ", safe.Select(one => one.Name)));
        }

        return losses.Find(one => one.Loss.IsPossible is null) is { Loss: { } unknown }
            ? Verdict.Unknown(primary.Name, unknown.Why, "See Get-DrStatus.") with { Expected = Expected }
            : Verdict.Fail(null, Expected, "none", "no member is a synchronous standby", Remedy(state));
    }

    private static string Remedy(DeploymentState state)
    {
        var steps = state.Servers.Except(state.Writers).Select(standby => standby switch
        {
            _ when !state.Answers(standby.Name) => $"Start the host {standby}.",
            _ when state.Node(standby.Name).Service(NodeRole.Postgres) is { IsBlocked: true } =>
                $"A recovery has blocked Patroni on {standby}: Get-DrScenario shows the next command.",
            _ when state.Node(standby.Name).Service(NodeRole.Postgres) is { IsStopped: true } =>
                $"Start Patroni on {standby}.",
            _ when state.IsFollowing(standby) =>
                $"{standby} is streaming, but Patroni has not chosen it: see its tags and its lag in "
                + "Get-PatroniCluster.",
            _ => $"{standby} is not streaming: Get-DrScenario shows why.",
        });
        return $"{string.Join(' ', steps.DefaultIfEmpty("Add a standby."))} Until then, a failover must be forced.";
    }
}
