using ZabbixDR.Engine.Observation;
using ZabbixDR.Engine.Observation.History;
using ZabbixDR.Engine.Patroni;
using ZabbixDR.Engine.Postgres;
using ZabbixDR.Engine.Recovery.Everything;
using ZabbixDR.Engine.Recovery.Everything.Surviving;
using ZabbixDR.Engine.Recovery.Steps.Examination;
using ZabbixDR.Engine.Recovery.Steps.Files;
using ZabbixDR.Engine.Recovery.Steps.History;
using ZabbixDR.Engine.Recovery.Steps.Hosts;
using ZabbixDR.Engine.Recovery.Steps.Postgres;
using ZabbixDR.Engine.Recovery.Steps.SingleServer;
using ZabbixDR.Engine.Runs.Blocks;
using ZabbixDR.Engine.Runs.Leftovers;
using ZabbixDR.Engine.Tests.Recovery.Simulation;
using ZabbixDR.Engine.Zabbix;

namespace ZabbixDR.Engine.Tests.Recovery.Everything;

public sealed class SingleServerRebuildPlanTests
{
    private static readonly PostgresStatus s_ofPackage = new(IsInRecovery: false, 1, null, "42");
    private readonly SimulatedDeployment _world = new(0, topology: SimulatedTopology.SingleServer);

    private ClusterToRestore OnDebian => SingleServerRebuildSimulationTests.Facts(_world, hasFilesInData: false);

    private ClusterToRestore OnRhel => SingleServerRebuildSimulationTests.Facts(_world, hasFilesInData: true);

    [Fact]
    public void The_instance_of_the_package_is_kept_and_the_target_is_removed_before_the_start() => RequireOrder(
        OnDebian, typeof(FenceUnit), typeof(MoveDataAside), typeof(RestoreBackupSet), typeof(StopStandaloneServer),
        typeof(CarrySettings), typeof(UnfenceUnit), typeof(WaitForServer), typeof(TakeFullBackup));

    [Fact]
    public void The_wal_of_the_lost_database_is_archived_before_the_restore_and_added_before_the_replay()
    {
        var steps = Plan(WithWal("pg_wal")).Steps
            .Where(step => step is CarryWal or RestoreBackupSet or RecoverToTarget);

        Assert.Equal(
            ["save-wal", "archive-wal", "restore", "add-wal", "recover"],
            steps.Select(step => step.Id.Replace($"-{step.Node}", "", StringComparison.Ordinal)));
        Assert.Empty(Plan(OnDebian).Steps.OfType<CarryWal>());
    }

    [Fact]
    public void The_wal_volume_is_emptied_only_after_its_wal_is_archived() => RequireOrder(
        WithWal("../volume"), typeof(MoveDataAside), typeof(SaveWal), typeof(AddSavedWal), typeof(UnlinkWal),
        typeof(RestoreBackupSet), typeof(StopStandaloneServer), typeof(LinkWal));

    [Fact]
    public void Data_that_has_survived_is_neither_moved_nor_overwritten_and_must_pass_the_test()
    {
        var facts = WithWal("../volume") with { StartsAt = PgLsn.Parse("0/3000028"), OldData = [] };

        RequireOrder(
            facts, typeof(SaveWal), typeof(UseSurvivingData), typeof(RecoverToTarget), typeof(CheckRecoveredData),
            typeof(UnfenceUnit), typeof(TakeFullBackup));
        Assert.DoesNotContain(Plan(facts).Steps, step => step is RestoreBackupSet or MoveDataAside or UnlinkWal);
    }

    [Theory]
    [InlineData("in production", 1, true, false, true, true)]
    [InlineData("in production", 1, true, true, false, false)]
    [InlineData("in production", 1, false, false, false, false)]
    [InlineData("in production", 2, true, false, false, false)]
    [InlineData("in archive recovery", 1, true, false, false, false)]
    [InlineData(null, 1, true, false, false, true)]
    public void Only_data_and_wal_that_continue_the_archive_count(
        string? state, int timeline, bool isOwn, bool isBehind, bool isStarted, bool isReplayed)
    {
        var path = OnDebian.Path with { Conflict = isBehind ? new ArchiveConflict("pg-a", "", 1, default) : null };
        var database = isOwn ? path.Set.SystemIdentifier : "42";
        var control = state is null ? null : new ControlFile(state, timeline, default, 0, default, 1 << 24);
        string[] words = ["own-wal"];
        var data = new SurvivingData("/data", words.ToLookup(word => word, _ => $"{timeline} {database}"))
        {
            Control = control is null ? null : control with { SystemIdentifier = database },
            CanStart = control is { IsOfPrimary: true },
        };

        Assert.Equal(isStarted, data.Continues(path));
        Assert.Equal(isReplayed ? "/data/pg_wal" : null, data.FindWal(path, isOnlyServer: true));
    }

    // The step that would save it then refuses the plan.
    [Theory]
    [InlineData(true, "/data/pg_wal")]
    [InlineData(false, null)]
    public void WAL_of_a_newer_PostgreSQL_counts_unless_the_control_file_names_another_database(
        bool isOwn, string? folder)
    {
        var database = isOwn ? OnDebian.Path.Set.SystemIdentifier : "42";
        string[] words = ["own-wal"];
        var data = new SurvivingData("/data", words.ToLookup(word => word, _ => "1 unknown"))
        {
            Control = new("in production", 1, default, 0, default, 1 << 24) { SystemIdentifier = database },
        };

        Assert.Equal(folder, data.FindWal(OnDebian.Path, isOnlyServer: true));
    }

    [Theory]
    [InlineData(1, true)]
    [InlineData(-1, false)]
    public void The_archived_files_of_the_data_directory_count_if_they_are_newer_than_the_set(int hours, bool count)
    {
        var facts = OnRhel with { DataFilesAt = OnRhel.Path.Set.StartedAt.AddHours(hours) };

        var carry = Assert.Single(Plan(facts).Steps.OfType<CarrySettings>());

        RequireOrder(facts, typeof(MoveSettingsAside), typeof(RestoreBackupSet));
        Assert.Equal(count ? facts.Target.AsidePath : facts.Target.DataDirectory, carry.From);
    }

    [Theory]
    [InlineData(true, false, true)]
    [InlineData(true, true, false)]
    [InlineData(false, false, false)]
    public void The_history_is_carried_from_old_data_of_the_same_database_unless_it_is_given_up(
        bool isOwn, bool skips, bool isCarried)
    {
        var facts = WithOldData(isOwn, OnDebian.Chosen with { GoesBack = true, SkipHistory = skips });

        Assert.Equal(isCarried, Plan(facts).Steps.OfType<KeepHistory>().Any());
    }

    [Theory]
    [InlineData(false, true)]
    [InlineData(true, false)]
    public void A_demand_for_the_history_is_refused_if_the_host_has_no_later_values(bool isOwn, bool goesBack)
    {
        var facts = WithOldData(isOwn, OnDebian.Chosen with { GoesBack = goesBack, KeepHistory = true });

        var refusal = Assert.Throws<DrException>(
            () => ClusterRestorePlan.Draft(_world.Session, Running(isEmpty: true), facts, "one"));

        Assert.Equal("HistoryNotOnHost", refusal.Id);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void The_error_for_unlogged_tables_names_the_command_only_if_the_advice_does_not(bool canServe)
    {
        var failure = DrException.Of(DrErrorKind.InvalidData, "pg-a", "Checking", "empty", "Resume-DrRun one.")
            .CausedBy(new UnloggedTables(["public.history"]));
        var next = new NextRecovery(failure, 1) { AcceptsDamage = true };

        var advice = next.Advise(new CmdletCall("Restore-DrCluster"), canServe);

        Assert.Equal(canServe, advice.IsLastResort);
        Assert.Equal(canServe, next.FailureBeside(advice).Message.Contains("Resume-DrRun", StringComparison.Ordinal));
    }

    [Fact]
    public void No_step_and_no_phase_speaks_of_a_cluster()
    {
        DrPlan[] plans = [Plan(WithWal("pg_wal")), Plan(OnRhel)];
        var steps = plans.SelectMany(plan => plan.Steps)
            .SelectMany(step => step.Commands.Concat([step.What, step.Why, step.Proof, step.Undo]));
        var phases = new ClusterRestoreRequest(null, null).Outline(plans[0]).Phases.Select(phase => phase.Name);

        Assert.All(steps.Concat(phases), text => Assert.DoesNotMatch(@"(?i)patroni|etcd|\bsites?\b", text));
    }

    [Fact]
    public void A_running_server_is_refused_unless_it_is_verified_to_be_empty()
    {
        var refusal = Assert.Throws<DrException>(() => RebuildRules.RequireLost(Running(isEmpty: false)));

        Assert.Equal("DeploymentNotLost", refusal.Id);
        RebuildRules.RequireLost(Running(isEmpty: true));
    }

    [Theory]
    [InlineData("42", 0)]
    [InlineData("7", 1)]
    public void Only_the_instance_that_was_found_empty_does_not_supersede_the_run(string database, int writers)
    {
        var plan = Plan(OnDebian) with { Observed = [.. EmptyInstance.Observed(Running(isEmpty: true))] };
        var found = RunLeftovers.Unread(SimulatedTopology.SingleServer) with
        {
            Servers = [new ServerData("pg-a", s_ofPackage with { SystemIdentifier = database }, default)],
        };

        Assert.Equal(writers, EmptyInstance.Without(found, plan).Writers.Count());
    }

    private static DeploymentState Running(bool isEmpty)
    {
        var topology = SimulatedTopology.SingleServer;
        var server = new ServerReading(topology.Nodes[0], PatroniView.Failed(topology.Nodes[0], null), default)
        {
            Postgres = ServerState.Of(s_ofPackage),
            IsEmpty = isEmpty,
        };
        return new(new Readings(topology, Clock.Now) { Parts = RebuildRules.Parts, Servers = [server] });
    }

    private ClusterToRestore WithWal(string folder)
    {
        var (facts, data) = (OnDebian, OnDebian.Target.DataDirectory);
        string[] linked = folder == "pg_wal" ? [] : ["link", "volume", "occupied"];
        return facts with
        {
            OwnWal = new(facts.Target, $"{data}/{folder}"),
            Found = new Dictionary<string, SurvivingData>
            {
                ["pg-a"] = new(data, linked.ToLookup(word => word, _ => $"{data}/{folder}")),
            },
        };
    }

    private ClusterToRestore WithOldData(bool isOwn, CutoverNotes chosen)
    {
        var facts = OnDebian;
        var control = new ControlFile("shut down", 1, default, 0, default, 1 << 24)
        {
            SystemIdentifier = isOwn ? facts.Path.Set.SystemIdentifier : "42",
        };
        var data = new SurvivingData("/data", Array.Empty<string>().ToLookup(word => word)) { Control = control };
        return facts with { Chosen = chosen, Found = new Dictionary<string, SurvivingData> { ["pg-a"] = data } };
    }

    private void RequireOrder(ClusterToRestore facts, params Type[] kinds) =>
        Assert.Equal(kinds, Plan(facts).Steps.Select(step => step.GetType()).Intersect(kinds));

    private DrPlan Plan(ClusterToRestore facts) => SimulatedPlans.Plan(
        _world.Session,
        "one",
        new ClusterRestoreRequest(null, null),
        "Rebuild all",
        ClusterRestorePlan.Steps(_world.Session, "one", facts));
}
