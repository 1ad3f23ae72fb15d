using ZabbixDR.Engine.Evidence.Objectives;
using ZabbixDR.Engine.Observation;
using ZabbixDR.Engine.Observation.SingleServer;
using ZabbixDR.Engine.PgBackRest;
using ZabbixDR.Engine.Postgres;
using ZabbixDR.Engine.Runs.Leftovers;
using ZabbixDR.Engine.Status;
using ZabbixDR.Engine.Tests.Observation;
using static ZabbixDR.Engine.Tests.Observation.SampleServer;

namespace ZabbixDR.Engine.Tests.Status;

public sealed class SingleServerScenarioTests
{
    private const string Start = "sudo systemctl start postgresql@17-main";
    private const string Incompatible = "FATAL:  database files are incompatible with server";
    private const string InRussian = "ВАЖНО:  файлы базы данных несовместимы с сервером";
    private const string Recover = "Restore-PgPointInTime -Latest";

    private static readonly Dictionary<string, Func<DeploymentState>> s_states = new()
    {
        ["running"] = () => Running,
        ["off"] = () => Off,
        ["stopped"] = () => Stopped(),
        ["wrong setting"] = () => Stopped("failed", "FATAL:  configuration file \"postgresql.conf\" contains errors"),
        ["damaged"] = () => Stopped("failed", "PANIC:  could not locate a valid checkpoint record at 0/C000080"),
        ["garbled"] = () => WithoutControl(Incompatible, isDamaged: true),
        ["garbled in Russian"] = () => WithoutControl(InRussian, isDamaged: true),
        ["closed control file"] = () => WithoutControl("FATAL:  wrong ownership", isDamaged: false),
        ["restored by hand"] = () => Measured(SampleWal.Server(Host, 100, 200) with { HasBackupLabel = true }, 150),
        ["old disk image"] = () => Measured(SampleWal.Server(Host, 100, 200), archived: 900),
        ["timeline not archived"] = () => Measured(SampleWal.Server(Host, 100, 200, fork: 50), archived: 900),
        ["other version"] = () => Stopped("failed", Incompatible),
        ["no data"] = () => Stopped().WithUnit(unit => unit with { HasData = false }),
        ["no settings"] = () => Stopped().WithUnit(unit => unit with { IsConfigured = false }),
        ["no data and no repository"] = () => WithoutBackups(s_states!["no data"]()),
        ["empty host"] = () =>
            WithoutBackups(Stopped().WithUnit(unit => unit with { HasData = false, IsConfigured = false })),
        ["new host"] = () => WithoutBackups(WithoutDatabase()),
        ["dropped"] = WithoutDatabase,
        ["full"] = () => Stopped("failed").WithWalDisk(Host, free: 0),
        ["suspended"] = () => Off.WithNode(
            Host, _ => Running.WithUnit(unit => unit with { Suspended = "postgres" }).Node(Host)),
        ["not archiving"] = () => Running.WithFacts(
            facts => facts with { Archiver = facts.Archiver with { ArchiveMode = PgArchiveMode.Off } }),
        ["no standby"] = () => Running.WithFacts(facts => facts with { SynchronousStandbyNames = "spare" }),
        ["repmgr"] = () => Stopped().WithServer(
            Host, one => one with { Instance = new(new(new ForeignManager("repmgr", "/etc/repmgr.conf"), null)) }),
    };

    public static TheoryData<string> States => new(s_states.Keys);

    [Theory]
    [InlineData("off", "does not answer", "Restore-DrCluster")]
    [InlineData("stopped", "is not running", Start)]
    [InlineData("wrong setting", "is not running", Start)]
    [InlineData("damaged", "its data is damaged", Recover)]
    [InlineData("garbled", "its data is damaged", Recover)]
    [InlineData("garbled in Russian", "its data is damaged", Recover)]
    [InlineData("closed control file", "is not running", Start)]
    [InlineData("restored by hand", "its data is not the newest", Recover)]
    [InlineData("old disk image", "its data is not the newest", Recover)]
    [InlineData("timeline not archived", "is not running", Start)]
    [InlineData("other version", "is not running", Start)]
    [InlineData("no data", "is gone", Recover)]
    [InlineData("no settings", "postgresql.conf is missing", "Restore-DrConfiguration -Node db")]
    [InlineData("no data and no repository", "is gone", Recover)]
    [InlineData("empty host", "is gone", "Restore-DrCluster")]
    [InlineData("new host", "has no database zabbix", "Restore-DrCluster")]
    [InlineData("dropped", "The database zabbix on db is gone", "Get-PgRecoveryWindow")]
    [InlineData("full", "its disk is full", " /data")]
    [InlineData("suspended", "hangs", "--signal=CONT postgresql@17-main")]
    [InlineData("not archiving", "archive_mode is off", "Enable-PgWalArchiving -Restart")]
    [InlineData("no standby", "cannot commit transactions", "-d postgres")]
    [InlineData("repmgr", "This layout is not supported", "Test-DrReadiness server.manager")]
    public void Each_fault_has_its_own_advice(string state, string title, string next)
    {
        var scenario = ScenarioRules.Of(s_states[state]());

        Assert.False(scenario.IsHealthy);
        Assert.Contains(title, scenario.Title, StringComparison.Ordinal);
        Assert.EndsWith(next, scenario.Next!.Replace("'", "", StringComparison.Ordinal), StringComparison.Ordinal);
    }

    [Theory]
    [MemberData(nameof(States))]
    public void No_scenario_status_or_objective_speaks_of_a_cluster(string name)
    {
        var state = s_states[name]();
        var (scenario, status) = (ScenarioRules.Of(state), DescribeStatus.Of(state));
        var objectives = ReadObjectives.Judge(new() { State = state, Standbys = default });

        string?[] texts =
        [
            scenario.Title, scenario.Cause, scenario.Alone, scenario.Loses, scenario.Decision, scenario.Next,
            scenario.Note, .. scenario.Evidence, status.LossWithHost, .. status.Unread, status.Nodes[0].Service,
            .. objectives.SelectMany(one => one.Evidence.Append($"{one.Scenario}")),
        ];

        Assert.DoesNotMatch("(?i)patroni|etcd|site|failover|switchover|every server", string.Join('\n', texts));
        Assert.Equal("", status.Nodes[0].Site);
    }

    [Fact]
    public void A_server_without_a_stanza_is_not_advised_to_turn_archiving_on()
    {
        var missing = PgBackRestErrors.RepositoryMissing(Host, "zabbix", 1);
        var readings = s_states["not archiving"]().Readings with { Backups = new(null, missing) };

        var scenario = ScenarioRules.Of(new(readings));

        Assert.Contains("Initialize-DrDeployment", scenario.Next ?? scenario.Decision, StringComparison.Ordinal);
        Assert.EndsWith("everything: there is no backup", scenario.Loses, StringComparison.Ordinal);
    }

    [Fact]
    public void A_server_that_does_not_start_shows_its_own_error()
    {
        var scenario = ScenarioRules.Of(s_states["wrong setting"]());

        Assert.Contains("contains errors", scenario.Cause, StringComparison.Ordinal);
        Assert.DoesNotContain(Recover, scenario.Note, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(Nfs, "the commits of the last 40 s")]
    [InlineData(DataDisk, "everything: the backups are on the database's own disk")]
    public void A_healthy_server_tells_the_measured_loss_with_its_host(string repository, string loss)
    {
        var state = Running.StoringOn(repository);

        var scenario = ScenarioRules.Of(state);

        Assert.True(scenario.IsHealthy, scenario.Title);
        Assert.StartsWith($"if db is lost, {loss}", scenario.Loses, StringComparison.Ordinal);
        Assert.StartsWith(loss, DescribeStatus.Of(state).LossWithHost, StringComparison.Ordinal);
    }

    [Fact]
    public void A_server_whose_disks_were_not_read_is_not_called_healthy() => Assert.False(
        ScenarioRules.Of(new(Running.Readings with { Storage = new(null, SampleAnswers.Silence) })).IsHealthy);

    [Fact]
    public void Backups_on_the_disk_of_the_database_miss_the_objective_of_a_rebuild()
    {
        var objectives = ReadObjectives.Judge(new() { State = Running.StoringOn(DataDisk), Standbys = default });

        Assert.Equal(
            DrObjectiveStatus.Missed, objectives.Single(one => one.Scenario == FailureScenario.FullRebuild).RpoStatus);
    }

    private static DeploymentState WithoutControl(string error, bool isDamaged) =>
        new(Stopped("failed", error).Readings with
        {
            Leftovers = new() { Servers = [new(Host, null, default) { IsControlDamaged = isDamaged }] },
        });

    private static DeploymentState WithoutBackups(DeploymentState state) =>
        new(state.Readings with { Backups = new(null, SampleAnswers.Silence) });

    private static DeploymentState WithoutDatabase()
    {
        var missing = DrException.Of(
            DrErrorKind.NotFound, Host, "Opening", "it does not exist", "", id: PostgresErrors.DatabaseMissingId);
        return Running.WithServer(Host, server => server with { HaNodes = new(null, missing) });
    }

    private static DeploymentState Measured(ServerData server, long archived) => new(Stopped().Readings with
    {
        Leftovers = new() { Servers = [server], Archive = new(WalEnd.At(2, new(archived))) },
    });
}
