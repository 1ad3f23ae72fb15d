using ZabbixDR.Engine.Nodes.Units;
using ZabbixDR.Engine.Observation;
using ZabbixDR.Engine.Recovery.PointInTime;
using ZabbixDR.Engine.Recovery.PointInTime.Steps;
using ZabbixDR.Engine.Recovery.Steps.Files;
using ZabbixDR.Engine.Recovery.Steps.History;
using ZabbixDR.Engine.Recovery.Steps.Hosts;
using ZabbixDR.Engine.Recovery.Steps.Passwords;
using ZabbixDR.Engine.Recovery.Steps.Patroni;
using ZabbixDR.Engine.Recovery.Steps.Postgres;
using ZabbixDR.Engine.Recovery.Targets;
using ZabbixDR.Engine.Runs.Blocks;
using ZabbixDR.Engine.Runs.Plans;
using ZabbixDR.Engine.Tests.Observation;
using ZabbixDR.Engine.Tests.Recovery.Copy.Drill;
using ZabbixDR.Engine.Tests.Recovery.Simulation;
using ZabbixDR.Engine.Tests.Runs;
using static ZabbixDR.Engine.Tests.Observation.SampleDeployment;
using static ZabbixDR.Engine.Tests.Recovery.SamplePlanning;

namespace ZabbixDR.Engine.Tests.Recovery.PointInTime;

public sealed class PointInTimePlanTests
{
    private const string Prepare = "ArchiveCurrentWal VerifyTargetReachable SavePatroniConfiguration";
    private const string Recover = "RestoreBackupSet RecoverToTarget CheckRecoveredData";
    private const string Finish =
        "EndRecovery CheckRecoveredData CarryPasswordsOver AdvanceIds PrepareRecoveredData StopStandaloneServer";
    private const string StopServers =
        "VerifyPrimaryUnchanged FenceUnit VerifyPrimaryUnchanged FenceUnit StopLeftoverServer";
    private const string StopFirst =
        $"{Prepare} SavePasswords VerifyNoOtherLeader FenceUnit SaveDataInUse {StopServers} {Recover} "
        + $"ExamineRecoveredData {Finish}";
    private const string Start =
        "PutConfigurationBack VerifyServersStopped VerifyNoOtherLeader UnfenceUnit WaitForPrimary "
        + "VerifyPatroniConfiguration CompareZabbixSchema WaitForDatabasePath "
        + "UnfenceUnit WaitForZabbix RecordHistory TakeFullBackup WaitForReplica VerifyRecoveredData "
        + "CommitTestMessage KeepHistory EndUnits";

    private static readonly PointInTimeRequest s_request =
        new(RecoveryTarget.To(Now, exclusive: false), null, null, null, null);

    [Fact]
    public void Side_by_side_stops_nothing_before_the_copy_is_confirmed() => Assert.Equal(
        $"{Prepare} {Recover} ConfirmExchange VerifyPrimaryUnchanged SavePasswords {Finish} "
            + "WriteCheckpoint VerifyNoOtherLeader VerifyPrimaryUnchanged FenceUnit VerifyPreparation AdvanceIds "
            + $"{StopServers} MoveDataAside PutCopyInPlace {Start}",
        Draft(Healthy).Outline());

    [Fact]
    public void Stop_first_restores_after_the_stop_and_keeps_the_old_data() => Assert.Equal(
        $"{StopFirst} MoveDataAside PutCopyInPlace {Start}",
        Draft(Healthy, s_request with { StopFirst = true }).Outline());

    [Fact]
    public void In_place_overwrites_the_old_data()
    {
        var draft = Draft(Healthy, s_request with { InPlace = true });

        Assert.Equal($"{StopFirst} {Start.Replace(" KeepHistory", "", StringComparison.Ordinal)}", draft.Outline());
        Assert.True(draft.Steps.Single(step => step.Id == $"restore-{A}").Destructive);
    }

    [Theory]
    [InlineData(A)]
    [InlineData(B)]
    public void The_primary_stops_last(string primary) =>
        Assert.Equal(primary, Draft(Healthy with { Leader = primary }).Steps.OfType<FenceUnit>().Last().Node);

    [Theory]
    [InlineData("""{"synchronous_mode":true}""", false, A)]
    [InlineData("""{"synchronous_mode":"quorum"}""", true, A)]
    [InlineData("{}", false, null)]
    public void The_standby_stops_only_after_Zabbix_and_has_the_leader_release_it(
        string json, bool inPlace, string? leader)
    {
        var request = s_request with { InPlace = inPlace };
        var steps = Draft(Healthy, request, all => all with { Configuration = new("etcd", json) }).Steps;
        var standby = steps.OfType<FenceUnit>().Single(step => step.Node == B);
        List<string> earlier = [];

        StepOrder.Follow<string[]>(steps, (step, before) =>
        {
            earlier.AddRange(step.Id == standby.Id ? before.SelectMany(ids => ids) : []);
            return [.. before.SelectMany(ids => ids).Distinct(), step.Id];
        });

        Assert.Equal(leader, standby.Leader);
        Assert.Contains("verify-standbys", earlier);
        Assert.Equal(
            steps.OfType<FenceUnit>().Where(step => step.Node is not (A or B)).Select(step => step.Id).Order(),
            earlier.Where(id => id.StartsWith("fence-", StringComparison.Ordinal)).Order());
    }

    [Fact]
    public void A_resume_after_a_failed_check_repeats_the_later_ones_before_the_start() => Assert.All(
        Draft(Healthy).Steps.SkipWhile(step => step is not MoveDataAside).TakeWhile(step => !step.PointOfNoReturn),
        step => Assert.True(step is { Lane: null, Parallel: false }, step.Id));

    [Theory]
    [InlineData(null, "0/3000028", 0)]
    [InlineData("0/3000028", "0/3000028", 0)]
    [InlineData("0/3000028", "0/4000028", 1)]
    public void A_plan_still_fits_when_its_target_has_been_archived(string? planned, string found, int differences)
    {
        var step = Draft(Healthy).Steps.OfType<VerifyTargetReachable>().Single();

        Assert.Equal(differences, PlanDrift.Between(With(planned), With(found)).Count);

        DrPlan With(string? position) => PlanSamples.Whole with { Steps = [step with { Position = position }] };
    }

    [Fact]
    public void A_second_etcd_cluster_is_refused() =>
        Assert.Equal("EtcdSplit", Refusal(() => Draft(TwoEtcdClusters, off: A)));

    [Fact]
    public void A_member_that_a_repair_left_out_is_not_asked()
    {
        var draft = Draft(TwoEtcdClusters.Without("etcd-3"), off: A);

        Assert.Equal("etcd-2", draft.Steps.OfType<SavePatroniConfiguration>().Single().Member);
    }

    [Fact]
    public void A_silent_server_must_be_fenced()
    {
        Assert.Equal("ServerNotFenced", Refusal(() => Draft(Healthy.Without(B))));
        Assert.Contains("VerifyMembersFenced", Draft(Healthy.Without(B), off: B).Outline());
    }

    [Fact]
    public void Without_a_primary_the_server_must_be_named_and_the_service_stops_first()
    {
        var stopped = Healthy with { Stopped = [A, B] };

        Assert.Equal("PrimaryUnknown", Refusal(() => Draft(stopped)));
        Assert.Equal("NotAServer", Refusal(() => Draft(stopped, s_request with { Node = "etcd-1" })));
        Assert.Contains(
            "FenceUnit StopLeftoverServer RestoreBackupSet", Draft(stopped, s_request with { Node = B }).Outline());
    }

    [Fact]
    public void Without_a_primary_the_passwords_come_from_the_services_before_the_point_of_no_return() =>
        Assert.Contains(
            Draft(Healthy with { Stopped = [A, B] }, s_request with { Node = B }).Steps
                .TakeWhile(step => !step.PointOfNoReturn),
            step => step is SetServicePasswords);

    [Fact]
    public void The_only_server_that_is_not_fenced_need_not_be_named() => Assert.Contains(
        Draft(Healthy.Without(A) with { Stopped = [B] }, off: A).Steps, step => step.Id == $"restore-{B}");

    [Fact]
    public void If_Patronis_configuration_is_lost_everywhere_that_of_the_backup_counts()
    {
        var draft = Draft(Healthy, change: facts => facts with { Configuration = null });

        Assert.DoesNotContain("Configuration", draft.Outline());
        Assert.Contains("patronictl show-config", Assert.Single(draft.ToDo));
    }

    [Fact]
    public void Two_writing_servers_are_refused() =>
        Assert.Equal("SeveralServersWrite", Refusal(() => Draft(Healthy with { IsSplit = true })));

    [Fact]
    public void An_etcd_without_a_quorum_is_refused() => Assert.Equal(
        "EtcdHasNoHealthyMember",
        Refusal(() => Draft(Healthy.Without("etcd-1", "etcd-3"), s_request with { Node = A })));

    [Fact]
    public void A_paused_Patroni_is_refused() => Assert.Equal(
        "ClusterPaused",
        Refusal(() => Draft(Healthy, change: all => all with { Configuration = new("etcd", """{"pause":true}""") })));

    [Theory]
    [InlineData]
    [InlineData(A, B)]
    public void The_backup_of_another_database_is_refused(params string[] stopped)
    {
        var other = new RecoveryPath(DrillSamples.Set("set", Now) with { SystemIdentifier = "8" }, 2, "", false);
        var (state, request) = (Healthy with { Stopped = stopped }, s_request with { Node = A });

        Assert.Equal("OtherDatabase", Refusal(() => Draft(state, request, facts => facts with { Path = other })));
    }

    [Fact]
    public void Both_questions_name_the_other_databases()
    {
        var consent = s_request with { RolledBackDatabases = ["grafana"] };

        var draft = Draft(Healthy, consent, facts => facts with { OtherDatabases = new(["grafana"]) });

        Assert.EndsWith("instance: grafana", draft.Loses);
        Assert.EndsWith("instance: grafana", draft.Steps.OfType<ConfirmExchange>().Single().OtherDatabases);
        Assert.Contains(draft.ToDo, task => task.Contains("grafana", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData(false, null, "OtherDatabasesAffected")]
    [InlineData(false, "grafana", "OtherDatabasesAffected")]
    [InlineData(false, "grafana tickets", null)]
    [InlineData(true, null, null)]
    public void Another_database_goes_back_only_if_it_is_named(bool isLatest, string? named, string? refusal)
    {
        var request = s_request with
        {
            Target = isLatest ? RecoveryTarget.Latest : s_request.Target,
            RolledBackDatabases = named?.Split(' '),
        };

        var failure = (DrException?)Record.Exception(
            () => Draft(Healthy, request, facts => facts with { OtherDatabases = new(["grafana", "tickets"]) }));

        Assert.Equal(refusal, failure?.Id);
        var advised = failure is null ? null : RefusedRecovery.FindWay(request, failure)!.Request.Command();
        Assert.Contains(failure is null ? "" : "-RollBackDatabase grafana,tickets", $"{advised}");
    }

    [Fact]
    public void The_history_is_kept_unless_it_is_given_up_or_nothing_is_undone_or_the_schema_is_unknown()
    {
        Assert.True(Draft(Healthy).Steps.OfType<KeepHistory>().Single().IsDefault);
        Assert.All(
            [
                Draft(Healthy, s_request with { SkipHistory = true }),
                Draft(Healthy, s_request with { Target = RecoveryTarget.Latest }),
                Draft(Healthy, change: facts => facts with { UnknownSchema = "the schema is 9.0" }),
            ],
            draft => Assert.Empty(draft.Steps.OfType<KeepHistory>()));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void The_prompt_promises_the_history_only_if_the_old_data_has_Zabbixs_tables(bool isDropped)
    {
        var loss = new RecoveryLoss("all later commits") { Since = Now };
        var draft = Draft(Healthy, change: facts => facts with { Loss = loss, LacksTables = isDropped });
        var plan = SimulatedPlans.Plan(Session, Run, s_request, draft.Title, draft.Steps) with { Loses = draft.Loses };

        var outline = s_request.Outline(plan);

        string[] promises =
        [
            plan.Loses!, outline.Loses!, outline.Keeps,
            string.Concat(outline.Phases.Where(phase => plan.Steps.Any(phase.Begins.Invoke)).Select(one => one.Name)),
        ];
        Assert.All(promises, text => Assert.Equal(!isDropped, text.Contains("history", StringComparison.Ordinal)));
        Assert.StartsWith(isDropped ? "Record" : "Carry", plan.First<KeepHistory>()!.What, StringComparison.Ordinal);
        Assert.Equal(isDropped, outline.Beware.Any(text => text.Contains("are lost", StringComparison.Ordinal)));
    }

    [Fact]
    public void A_demand_for_the_history_of_dropped_tables_is_refused() => Assert.Equal(
        "HistoryTablesMissing",
        Refusal(() => Draft(Healthy, s_request with { KeepHistory = true }, all => all with { LacksTables = true })));

    [Fact]
    public void A_copy_that_does_not_fit_is_refused() => Assert.Same(
        SampleAnswers.Silence,
        Record.Exception(
            () => Draft(Healthy, change: facts => facts with { DiskSpace = new(null, SampleAnswers.Silence) })));

    [Fact]
    public void A_linked_pg_wal_changes_hands_in_the_cutover_and_a_standby_is_linked_once_it_streams()
    {
        var outline = Draft(Healthy, change: Linked).Outline();

        Assert.Contains("StopStandaloneServer CopyOldWal WriteCheckpoint", outline);
        Assert.Contains("MoveDataAside UnlinkWal PutCopyInPlace LinkWal PutConfigurationBack", outline);
        Assert.Contains("WaitForReplica LinkWal WaitForReplica", outline);
    }

    [Fact]
    public void In_place_the_link_is_the_present_one_and_the_other_links_are_those_of_the_backup()
    {
        var request = s_request with { InPlace = true };
        var draft = Draft(Healthy, request, facts => Linked(facts) with { Links = new("/former", ["log=/log"]) });

        Assert.Equal(
            ["--no-link-all", "--link-map=log=/log", "restore"],
            draft.Steps.OfType<RestoreBackupSet>().Single().Command.TakeLast(3));
        Assert.Contains("RestoreBackupSet LinkWal RecoverToTarget", draft.Outline());
        Assert.All(draft.Steps.OfType<LinkWal>(), link => Assert.Equal(("../wal", true), (link.Target, link.Discards)));
    }

    internal static RecoveryFacts Linked(RecoveryFacts facts) =>
        facts with { Servers = [.. facts.Servers.Select(server => server with { Wal = new("../wal", "/wal", 1) })] };

    internal static PlanDraft Draft(
        DeploymentState state,
        PointInTimeRequest? request = null,
        Func<RecoveryFacts, RecoveryFacts>? change = null,
        string? off = null)
    {
        var set = DrillSamples.Set("set", Now) with { SystemIdentifier = Database };
        var facts = new RecoveryFacts(
            new RecoveryPath(set, 2, "", NeedsMoreWal: false),
            new RecoveryLoss("nothing"),
            [.. state.Servers.Where(server => server.Name is A or B && server.Name != off).Select(Server)],
            new ConfigurationToKeep("etcd", "{}"))
        {
            Off = off is null ? [] : [Node(off)],
            Zabbix = [(Node("zbx-siteB"), "zabbix-server.service")],
            DiskSpace = new(new FreeSpace("/", 1)),
        };
        return PointInTimePlan.Draft(
            Session, state.Only(PointInTimePlan.Parts), change?.Invoke(facts) ?? facts, request ?? s_request);
    }
}
