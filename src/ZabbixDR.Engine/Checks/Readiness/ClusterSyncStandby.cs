using ZabbixDR.Engine.Observation;

namespace ZabbixDR.Engine.Checks.Readiness;

/// <summary>
/// With synchronous replication, Zabbix's commits wait for a standby. Otherwise the loss of the primary loses data.
/// </summary>
internal sealed class ClusterSyncStandby : StateCheck
{
    private const string Expected = "at least 1 that runs";
    private const string Remedy = "See Get-PatroniCluster, and start Patroni on the standby. "
        + "Until then, a failover must be forced.";

    public override string Id => "cluster.sync-standby";

    public override string Title => "A synchronous standby follows the primary";

    public override DrCheck Judge(DeploymentState state)
    {
        if (state.Patroni is { SynchronousMode: PatroniSynchronousMode.Off })
        {
            return Verdict.Skipped(null, "synchronous_mode is off: replication is asynchronous");
        }

        if (state.Primary is not { } primary)
        {
            return WithoutPrimary(state, Expected);
        }

        if (CommitLoss.OfSettings(state, primary) is { IsPossible: true, Why: var setting })
        {
            const string TurnOn = "Set synchronous_commit to on there. Zabbix's connections use it once they are new.";
            return Verdict.Fail(primary.Name, Expected, "commits do not wait", setting, TurnOn);
        }

        // A host that has just lost its power is still a standby for the primary.
        var standbys = Standbys(state).FindAll(state.IsFollowing);
        var losses = standbys.Select(server => (server.Name, Loss: CommitLoss.Of(state, server, standbys))).ToList();
        if (losses.FindAll(one => one.Loss.IsPossible is false) is [var (first, _), ..] safe)
        {
            return Verdict.Pass(first, Expected, string.Join(", ", safe.Select(one => one.Name)));
        }

        return losses.Find(one => one.Loss.IsPossible is null) is { Loss: { } unknown }
            ? Verdict.Unknown(primary.Name, unknown.Why, "See Get-DrStatus.") with { Expected = Expected }
            : Verdict.Fail(null, Expected, "none", "no member is a synchronous standby", Remedy);
    }
}
