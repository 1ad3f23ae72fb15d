using ZabbixDR.Engine.Recovery.Steps.Addresses;
using ZabbixDR.Engine.Recovery.Steps.Etcd;
using ZabbixDR.Engine.Recovery.Steps.Hosts;
using ZabbixDR.Engine.Recovery.Steps.Patroni;
using ZabbixDR.Engine.Recovery.Steps.Zabbix;
using ZabbixDR.Engine.Runs.Plans;

namespace ZabbixDR.Engine.Recovery.Everything;

/// <summary>The rebuild under Patroni: a new etcd cluster gets the users and Patroni's settings.</summary>
internal sealed class ClusterRebuild : RebuildLayout
{
    /// <summary>The name of the observation that tells where Patroni's settings come from.</summary>
    public const string Settings = "Patroni's settings";

    public override string EarlyStart => "Patroni would create a new, empty database";

    public override string IfNotLost => "If part of the deployment still works, rebuild the rest with Restore-DrSite. "
        + "To recover only the database, use Restore-PgPointInTime.";

    public override void Check(DeploymentSession deployment)
    {
        _ = (deployment.Patroni, deployment.Postgres, deployment.PgBackRest, deployment.Etcd);
        EtcdUsersToCreate.RequireRoot(deployment.Topology.Etcd!);
    }

    public override async Task<ClusterToRestore> CompleteAsync(
        DeploymentSession deployment, ClusterToRestore facts, ClusterRestoreRequest request, CancellationToken stop)
    {
        var snapshot = await LastSnapshot.FindAsync(deployment, facts.Path.Set, request.AsOf, stop)
            .ConfigureAwait(false);
        var users = await EtcdUsersToCreate.FindAsync(deployment, facts.Target.Node, stop).ConfigureAwait(false);
        return facts with { Snapshot = snapshot, Users = users?.WithRolesIn(snapshot?.Content.Grants ?? []) };
    }

    public override IEnumerable<DrObservation> Observed(ClusterToRestore facts) =>
    [
        new(Settings, $"from {facts.Settings?.Source ?? facts.Path.Set.Label}"),
        .. RebuildNotices.For("etcd cluster", [.. LeftOfEtcd(facts)]),
    ];

    public override IEnumerable<DrPlanStep?> DuringRestore(DeploymentSession deployment, ClusterToRestore facts)
    {
        var etcd = EtcdOf(facts);
        var cluster = string.Join(',', facts.Members.Select(member => member.InitialCluster));
        return
        [
            // All members start together: each waits for a majority. Those of an earlier attempt are fenced by now.
            .. PlanSteps.InParallel([
                .. facts.Members.SelectMany(DataOnNewHost.MoveAside),
                .. facts.Members.Select(member => JoinMember.Found(member, cluster)),
            ]),
            WaitForEtcd.Plan(etcd),
            facts.Users is { } users ? CreateEtcdUsers.Plan(etcd[0], users) : null,
            facts.Settings is { } settings
                ? PutPatroniConfiguration.Plan(etcd[0], ConfigurationToKeep.Key(deployment), settings)
                    .With(facts.Move.Change, settings)
                : null,
        ];
    }

    public override IEnumerable<INode> PatroniNodes(ClusterToRestore facts) =>
        facts.Replicas.Prepend(facts.Target).Select(server => server.Node);

    public override IEnumerable<DrPlanStep?> CorrectSettings(ClusterToRestore facts, string user) =>
        [ReplaceAddresses.InData(facts.Target.Node, facts.Target.DataDirectory, facts.Move, facts.Target.Run)];

    public override IEnumerable<DrPlanStep> BeforeStart(ClusterToRestore facts) =>
        [VerifyNoOtherLeader.Plan(EtcdOf(facts), PatroniNodes(facts).Select(node => node.Name))];

    public override DrPlanStep BeforeZabbix(INode zabbix) => WaitForDatabasePath.Plan(zabbix);

    private static List<string> EtcdOf(ClusterToRestore facts) => [.. facts.Members.Select(one => one.Node.Name)];

    private static IEnumerable<string> LeftOfEtcd(ClusterToRestore facts)
    {
        if (facts.Settings is null)
        {
            yield return $"any change of Patroni's settings since backup {facts.Path.Set.Label} "
                + "(etcd.snapshots.directory has no newer snapshot)";
        }

        var users = facts.Snapshot?.Content.Users ?? [];
        foreach (var user in users.Where(user => user != facts.Users?.Root && user != facts.Users?.Patroni))
        {
            yield return $"the user {user}";
        }
    }
}
