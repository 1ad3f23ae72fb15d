using ZabbixDR.Engine.Observation;
using ZabbixDR.Engine.Postgres;
using ZabbixDR.Engine.Recovery.EtcdRestore;
using ZabbixDR.Engine.Recovery.EtcdRestore.Steps;
using ZabbixDR.Engine.Recovery.Steps.Etcd;
using ZabbixDR.Engine.Runs;
using ZabbixDR.Engine.Runs.Plans;
using ZabbixDR.Engine.Tests.Etcd;
using ZabbixDR.Engine.Tests.Observation;
using static ZabbixDR.Engine.Tests.Observation.SampleDeployment;
using static ZabbixDR.Engine.Tests.Recovery.SamplePlanning;

namespace ZabbixDR.Engine.Tests.Recovery.EtcdRestore;

[Trait("Category", "Slow")]
public sealed class EtcdRestorePlanTests
{
    private const string Swap = "FreezePatroni VerifyPrimaryUnchanged StopUnit SwapMember StartUnit WaitForEtcd "
        + "VerifyPrimaryUnchanged";
    private const StateParts Parts = StateParts.Etcd | StateParts.ServerProcesses;

    private static readonly SampleDeployment s_etcdDown = Healthy with { Stopped = ["etcd-1", "etcd-2", "etcd-3"] };
    private static readonly SampleDeployment s_split = TwoEtcdClusters with { Off = [], Stopped = [A] };
    private static readonly SnapshotToRestore s_file = new("/snapshot.db", 1, "00", HasChecksum: true);
    private static readonly PatroniUnit[] s_units = [new(Node(A), "patroni.service"), new(Node(B), "patroni.service")];

    private static readonly MemberToRestore[] s_members =
    [
        .. Session.Nodes.With(NodeRole.Etcd)
            .Select(node => new MemberToRestore(node, "etcd.service", EtcdConfig(node.Name), "etcdutl", Run)),
    ];

    [Fact]
    public void A_restore_freezes_Patroni_before_etcd_stops_and_keeps_its_configuration() => Assert.Equal(
        $"CopySnapshot RestoreBeside {Swap} DeleteLeaderKey ReplacePatroni CommitTestMessage DeleteWorkFiles"
            .Replace("WaitForEtcd", "WaitForEtcd KeepPatroniConfiguration", StringComparison.Ordinal),
        Restore(Healthy).Outline());

    [Fact]
    public void Each_plan_that_freezes_Patroni_says_that_a_load_balancer_drops_the_primary() => Assert.All(
        [Restore(Healthy), Fresh(s_etcdDown, force: true)],
        draft => Assert.Contains(
            draft.Steps.OfType<RunStep>(), step => step.Caution()?.Contains("load balancer") is true));

    [Fact]
    public void A_fresh_cluster_freezes_Patroni_before_etcd_stops() => Assert.Equal(
        $"MakeSeed CopySeed RestoreBeside {Swap} ReplacePatroni CommitTestMessage VerifyPatroniConfiguration "
            + "DeleteWorkFiles",
        Fresh(s_etcdDown, force: true).Outline());

    [Fact]
    public void A_second_etcd_cluster_is_refused_even_with_force()
    {
        Assert.Equal("EtcdSplit", Refusal(() => Restore(s_split, force: true)));
        Assert.Equal("EtcdSplit", Refusal(() => Fresh(s_split, force: true)));
    }

    [Fact]
    public void Clusters_that_Patroni_never_used_are_replaced()
    {
        var state = s_split.Where(all => all with
        {
            Etcd = [.. all.Etcd.Select(member => member with { Keys = new(new()) })],
        });

        Assert.NotEmpty(state.Etcd.SecondCluster);
        Assert.Equal(B, First(Restore(state)));
    }

    [Fact]
    public void Without_a_primary_the_server_with_the_most_WAL_leads() => Assert.Equal(
        B,
        First(Restore(s_etcdDown.WhereFacts(
            B, facts => facts with { Status = facts.Status with { Lsn = new PgLsn(Position + 1) } }))));

    [Fact]
    public void A_starting_server_may_be_the_primary_unless_another_one_is()
    {
        var starting = DrException.Of(DrErrorKind.Busy, A, "Asking", "starting", "", id: PostgresErrors.NotAcceptingId);
        ServerReading Start(ServerReading server) => server with { Facts = new(null, starting) };

        Assert.Equal("ServerStarting", Refusal(() => Restore(s_etcdDown.Where(A, Start))));
        Assert.Equal(B, First(Restore((Healthy with { Leader = B }).Where(A, Start))));
    }

    [Fact]
    public void Servers_whose_roles_are_not_clear_are_refused()
    {
        Assert.Equal("SeveralServersWrite", Refusal(() => Restore(Healthy with { IsSplit = true })));
        Assert.Equal("PostgresUnknown", Refusal(() => Restore(Healthy with { Stopped = [A, B] })));
        Assert.Same(SampleAnswers.Silence, Record.Exception(() => Restore(Healthy.Without(B))));
    }

    [Fact]
    public void A_refused_login_needs_force()
    {
        var state = SamplePlanning.WhereEtcd(Healthy, "etcd-3", one => one with { State = EtcdEndpointState.Refused });

        Assert.Equal("EtcdRefusesUs", Refusal(() => Restore(state)));
        Assert.Equal(A, First(Restore(state, force: true)));
    }

    [Fact]
    public void The_snapshot_of_another_database_is_refused_whatever_else_is_accepted() =>
        Assert.Equal("SnapshotOfAnotherCluster", Refusal(() => Restore(Healthy, force: true, database: "8")));

    [Fact]
    public void A_fresh_cluster_loses_no_users_and_no_foreign_keys_unasked()
    {
        Assert.Equal("FreshNeedsSnapshot", Refusal(() => Fresh(Healthy, force: true)));
        Assert.Equal("EtcdKeysUnknown", Refusal(() => Fresh(s_etcdDown)));
        Assert.Equal(
            "EtcdServesOthers",
            Refusal(() => Fresh(Healthy, change: facts => facts with { Content = Content(), OtherKeys = ["/app"] })));
        Assert.Equal(
            "SnapshotUsersOld",
            Refusal(() => Fresh(Healthy, change: all => all with { Content = Content(), AreUsersOutdated = true })));
    }

    // In the recorded snapshot, the user patroni has no role.
    [Theory]
    [InlineData("missing")]
    [InlineData("patroni")]
    public async Task A_snapshot_that_locks_Patroni_out_is_refused_even_with_force(string user)
    {
        var (restore, fresh) = await WithLoginAsync(user, "secret");

        Assert.Equal("SnapshotWithoutPatroniUser", Refusal(restore));
        Assert.EndsWith("Restore-EtcdSnapshot -Fresh '/good.db'", Assert.Throws<DrException>(fresh).Remedy);
    }

    [Fact]
    public async Task Only_a_fresh_cluster_can_take_a_snapshot_from_before_a_change_of_Patronis_password()
    {
        var (same, changed) = (await WithLoginAsync("root", "secret"), await WithLoginAsync("root", "another"));

        Assert.Equal(A, First(same.Restore()));
        Assert.Equal("", same.Fresh().Steps.OfType<MakeSeed>().Single().Patroni);
        Assert.Equal("SnapshotPasswordDiffers", Refusal(changed.Restore));
        Assert.Equal("root", changed.Fresh().Steps.OfType<MakeSeed>().Single().Patroni);
    }

    [Fact]
    public async Task A_snapshot_from_before_a_change_of_the_topologys_password_is_refused()
    {
        var (restore, fresh) = await WithLoginAsync("root", "secret", topologyPassword: "another");

        Assert.Equal("SnapshotRefusesTopologyPassword", Refusal(restore));
        Assert.Equal("SnapshotRefusesTopologyPassword", Refusal(fresh));
    }

    [Theory]
    [InlineData(false, "EtcdRefusesUs")]
    [InlineData(true, "SnapshotRefusesTopologyPassword")]
    public async Task A_password_that_etcd_refuses_too_is_blamed_before_the_snapshot(bool force, string id)
    {
        var (restore, fresh) = await WithLoginAsync("root", "secret", "mistyped", isRefused: true, force);

        Assert.Equal((id, id), (Refusal(restore), Refusal(fresh)));
    }

    [Fact]
    public async Task Force_restores_a_snapshot_that_has_the_password_which_etcd_refuses()
    {
        var (restore, fresh) = await WithLoginAsync("root", "secret", isRefused: true);

        Assert.Equal((A, A), (First(restore()), First(fresh())));
    }

    [Fact]
    public void Older_users_are_restored_if_the_current_ones_lock_Patroni_out()
    {
        var draft = Fresh(
            Healthy,
            change: all => all with { Content = Content(), AreUsersOutdated = true, IsPatroniLockedOut = true });

        Assert.Equal("changes of etcd's users, roles and passwords since the snapshot", draft.Loses);
    }

    private static async Task<(Func<PlanDraft> Restore, Func<PlanDraft> Fresh)> WithLoginAsync(
        string user, string password, string topologyPassword = "secret", bool isRefused = false, bool force = true)
    {
        var (file, _) = await SnapshotToRestore.CheckAsync(Recording.Path("auth.db"), force: false, default);
        var access = new PatroniAccess([(A, new(user, new(password), "/service/sample"))])
        {
            Alternative = "/good.db",
            TopologyLogin = new("root", new(topologyPassword), ""),
        };
        var facts = new EtcdRestoreFacts(file, Content(), s_members, s_units) { Access = access };
        DeploymentState state = SamplePlanning.WhereEtcd(
            Healthy, "etcd-3", one => isRefused ? one with { State = EtcdEndpointState.Refused } : one);
        return (
            () => EtcdRestorePlan.Draft(Session, state.Only(Parts), facts, RequestOf(force), Run),
            () => Fresh(state, force, WithSnapshot));

        EtcdFreshFacts WithSnapshot(EtcdFreshFacts all) =>
            all with { Content = Content(), Access = access, Seed = new(all.Seed.Value! with { Source = file }) };
    }

    private static string First(PlanDraft draft) => draft.Observed.Single(fact => fact.Name == "first").Value;

    internal static EtcdSnapshotCheck Content(string database = Database) => new()
    {
        Path = s_file.Path,
        Status = EtcdSnapshotStatus.Valid,
        Size = s_file.Size,
        Patroni = [new() { Path = "/service/sample", SystemIdentifier = database }],
        Elapsed = TimeSpan.Zero,
    };

    internal static PlanDraft Restore(
        DeploymentState state, bool force = false, string database = Database, string? leader = null)
    {
        var facts = new EtcdRestoreFacts(s_file, Content(database), s_members, s_units);
        var request = RequestOf(force) with { Leader = leader };
        return EtcdRestorePlan.Draft(Session, state.Only(Parts), facts, request, Run);
    }

    internal static PlanDraft Fresh(
        DeploymentState state, bool force = false, Func<EtcdFreshFacts, EtcdFreshFacts>? change = null)
    {
        var seed = new FreshSeed(null, "/service/sample", Database, new("etcd", "{}"), null, null, "/p.yml", [], []);
        var facts = new EtcdFreshFacts(null, s_members, s_units, new(seed), ("etcd", "etcdctl"));
        var request = new EtcdFreshRequest(null, force) { Accepted = RequestOf(force).Accepted };
        return EtcdFreshPlan.Draft(Session, state.Only(Parts), change?.Invoke(facts) ?? facts, request, Run);
    }

    private static EtcdRestoreRequest RequestOf(bool force) =>
        new("", force) { Accepted = force ? EtcdRestoreRisks.LoginRefused : EtcdRestoreRisks.None };
}
