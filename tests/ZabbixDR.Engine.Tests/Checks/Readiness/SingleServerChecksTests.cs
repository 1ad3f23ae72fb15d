using ZabbixDR.Engine.Checks;
using ZabbixDR.Engine.Checks.Readiness;
using ZabbixDR.Engine.Checks.Readiness.Configuration;
using ZabbixDR.Engine.Checks.Readiness.Recovery;
using ZabbixDR.Engine.Checks.Readiness.Repository;
using ZabbixDR.Engine.Checks.Readiness.Server;
using ZabbixDR.Engine.Checks.Readiness.Services;
using ZabbixDR.Engine.Observation;
using ZabbixDR.Engine.Observation.SingleServer;
using ZabbixDR.Engine.Observation.Storage;
using ZabbixDR.Engine.Tests.Observation;
using static ZabbixDR.Engine.Tests.Observation.SampleServer;

namespace ZabbixDR.Engine.Tests.Checks.Readiness;

public sealed class SingleServerChecksTests
{
    private const string OfCluster = @"(?i)patroni|etcd|\bsites?\b|DrSite|switchover";

    private static readonly DrTopology s_topology = SampleServer.Topology;

    [Fact]
    public void A_single_server_lacks_only_the_checks_of_a_cluster()
    {
        string[] expected =
        [
            "cluster.apply-delay", "cluster.layout", "cluster.logins", "cluster.primary", "cluster.restore-command",
            "cluster.rewind", "cluster.standby", "cluster.sync-standby", "cluster.wal-sender-timeout",
            "recovery.failover", "repository.shared", "repository.site", "zabbix.load-balancer",
        ];

        var lacking = ReadinessChecks.Ids.Except(ReadinessChecks.IdsOf(s_topology))
            .Where(id => !id.Contains("etcd", StringComparison.Ordinal))
            .Where(id => !id.StartsWith("patroni.", StringComparison.Ordinal));

        Assert.Equal(expected, lacking.Order(StringComparer.Ordinal));
    }

    [Fact]
    public void No_check_is_skipped_or_fails_for_want_of_a_cluster()
    {
        DrTopology[] topologies = [s_topology, s_topology with { PgBackRest = null, Configuration = null }];

        var texts =
            from topology in topologies
            from check in ReadinessChecks.Of(topology)
            let missing = MissingParts.FindingOf(check.Id, topology)
            select $"{check.Id} {check.Title} {check.NotApplicable(topology)} {missing} {missing?.Remediation}";

        Assert.All(texts, text => Assert.DoesNotMatch(OfCluster, text));
    }

    [Fact]
    public void No_result_of_a_state_speaks_of_a_cluster()
    {
        DeploymentState[] states =
        [
            Running, Off, Stopped(), Archiving(one => one with { ArchiveMode = PgArchiveMode.Off }),
            Archiving(one => one with { ArchiveTimeout = TimeSpan.FromHours(1) }),
            Archiving(one => one with { LastArchivedTime = one.ObservedAt.AddDays(1) }),
            Running.WithFacts(facts => facts with { HasChecksums = false }),
        ];

        var rows = states.SelectMany(state => ReadinessChecks.Of(s_topology).OfType<StateCheck>()
            .SelectMany(check => check.Rows(state)));

        Assert.All(rows, row => Assert.DoesNotMatch(OfCluster, $"{row.Expected} {row.Finding} {row.Remediation}"));
    }

    [Fact]
    public void No_advice_for_a_single_server_speaks_of_a_cluster()
    {
        var advice = LayoutAdvice.SingleServer;

        Assert.DoesNotMatch(OfCluster, $"{advice} {advice.SetParameter("a", "b")} {advice.Programs[0]}");
    }

    [Theory]
    [InlineData(DataDisk, CheckStatus.Fail, "loses everything")]
    [InlineData(OtherPartition, CheckStatus.Fail, "loses everything")]
    [InlineData(OtherDisk, CheckStatus.Warn, "loses everything")]
    [InlineData("nfs4 localhost:/backup device:0:52", CheckStatus.Warn, "loses everything")]
    [InlineData("nfs [::1]:/backup device:0:52", CheckStatus.Warn, "loses everything")]
    [InlineData("cifs //db.example/backup device:0:52", CheckStatus.Warn, "loses everything")]
    [InlineData("cifs //filer/backup device:0:52", CheckStatus.Pass, "up to 1 min")]
    [InlineData(Nfs, CheckStatus.Pass, "up to 1 min")]
    public void The_measured_place_of_the_repository_decides_and_not_its_site(
        string device, CheckStatus status, string loss)
    {
        var row = Row(new RepositoryLocation(), Running.StoringOn(device));

        Assert.Equal(RepositorySettings.External, s_topology.PgBackRest!.Repository.Site);
        Assert.Equal(status, row.Status);
        Assert.Contains(loss, row.Finding, StringComparison.Ordinal);
    }

    [Fact]
    public void A_repository_on_the_disk_of_the_WAL_fails()
    {
        var state = Running.StoringOn(OtherDisk);
        var storage = state.Readings.Storage.Value! with
        {
            Database = [StorageDevice.Parse(DataDisk), StorageDevice.Parse(OtherDisk)],
        };

        Assert.Equal(CheckStatus.Fail, new RepositoryLocation().Rows(state, storage)[0].Status);
    }

    [Fact]
    public void A_second_repository_elsewhere_is_enough()
    {
        RepositorySettings bucket = new() { Number = 2, Type = RepositoryType.S3, Path = "/", Endpoint = "s3.test" };
        var topology = s_topology with { PgBackRest = s_topology.PgBackRest! with { OtherRepositories = [bucket] } };

        Assert.Equal(CheckStatus.Pass, Row(new RepositoryLocation(), With(topology).StoringOn(DataDisk)).Status);
    }

    [Fact]
    public void A_loss_without_a_bound_is_no_pass()
    {
        var row = Row(new RepositoryLocation(), Archiving(one => one with { ArchiveTimeout = null }));

        Assert.Equal(CheckStatus.Warn, row.Status);
        Assert.Contains("no time limit", row.Finding, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("db.example", false, DataDisk, CheckStatus.Pass, CheckStatus.Pass)]
    [InlineData("local", false, Nfs, CheckStatus.Fail, CheckStatus.Warn)]
    [InlineData("local", true, DataDisk, CheckStatus.Fail, CheckStatus.Warn)]
    [InlineData("local", true, OtherDisk, CheckStatus.Warn, CheckStatus.Warn)]
    [InlineData("local", true, Nfs, CheckStatus.Pass, CheckStatus.Warn)]
    public void Archives_and_their_key_are_lost_with_a_host_that_runs_the_module(
        string address, bool inRepository, string repository, CheckStatus archives, CheckStatus key)
    {
        var state = With(s_topology with
        {
            Nodes = [s_topology.Nodes[0] with { Address = address }],
            Configuration = s_topology.Configuration! with { InRepository = inRepository },
        }).StoringOn(repository);

        Assert.Equal((archives, key), (Row(new ArchiveLocation(), state).Status, Row(new KeyLocation(), state).Status));
    }

    [Theory]
    [InlineData("on", "off", "off", CheckStatus.Warn)]
    [InlineData("off", "on", "on", CheckStatus.Warn)]
    [InlineData("on", "on", "off", CheckStatus.Pass)]
    [InlineData("on", "off", "on", CheckStatus.Pass)]
    public void An_undo_without_history_needs_page_images_for_hints(
        string fullPages, string checksums, string hints, CheckStatus status)
    {
        var settings = new Dictionary<string, string>
        {
            ["full_page_writes"] = fullPages,
            ["data_checksums"] = checksums,
            ["wal_log_hints"] = hints,
        };

        Assert.Equal(status, new UndoWithoutHistory().Evaluate(s_topology.Nodes[0], settings, new()).Status);
    }

    [Fact]
    public void A_streaming_standby_is_named()
    {
        var row = new AttachedStandbys().Evaluate(s_topology.Nodes[0], ["spare at 10.0.0.7"], new());

        Assert.Equal((CheckStatus.Warn, "spare at 10.0.0.7"), (row.Status, row.Actual));
    }

    [Fact]
    public void A_server_that_another_program_manages_fails()
    {
        var manager = new ForeignManager("repmgr", "/etc/repmgr.conf");
        var state = Running.WithServer(Host, one => one with { Instance = new(new(manager, manager.Refusal(Host))) });

        Assert.Equal(CheckStatus.Fail, new ServerUnmanaged().First(state).Status);
        Assert.Equal(CheckStatus.Pass, new ServerUnmanaged().First(Running).Status);
    }

    [Fact]
    public void A_stopped_server_fails_and_a_silent_one_is_unknown()
    {
        DeploymentState[] states = [Running, Stopped(), Off];

        Assert.Equal(
            [CheckStatus.Pass, CheckStatus.Fail, CheckStatus.Error],
            states.Select(state => new ServerRunning().First(state).Status));
    }

    [Theory]
    [InlineData("auto", "enabled-runtime", CheckStatus.Pass)]
    [InlineData("manual", "enabled-runtime", CheckStatus.Warn)]
    [InlineData("manual", "enabled", CheckStatus.Pass)]
    [InlineData("disabled", "enabled", CheckStatus.Warn)]
    public void On_Debian_start_conf_decides_whether_the_instance_starts(string mode, string file, CheckStatus status)
    {
        UnitEnablement[] units = [new(Unit, "loaded", file) { StartMode = mode }];

        Assert.Equal(status, new ServiceUnits().Rows(Running, [new(Host, "the units", new(units))])[0].Status);
    }

    private static DeploymentState Archiving(Func<PgArchiver, PgArchiver> change) =>
        Running.WithFacts(facts => facts with { Archiver = change(facts.Archiver) });

    private static DeploymentState With(DrTopology topology) => new(Running.Readings with { Topology = topology });

    private static DrCheck Row(StorageCheck check, DeploymentState state) =>
        check.Rows(state, state.Readings.Storage.Value!).Single();
}
