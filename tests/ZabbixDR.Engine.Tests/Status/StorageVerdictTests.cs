using ZabbixDR.Engine.Backups.Archiving;
using ZabbixDR.Engine.Checks.Readiness.Archiver;
using ZabbixDR.Engine.Checks.Readiness.Repository;
using ZabbixDR.Engine.Observation;
using ZabbixDR.Engine.Runs.Waits;
using ZabbixDR.Engine.Status;
using ZabbixDR.Engine.Tests.Observation;
using static ZabbixDR.Engine.Tests.Observation.SampleDeployment;

namespace ZabbixDR.Engine.Tests.Status;

public sealed class StorageVerdictTests
{
    private const string Plain = "pgbackrest --stanza=zabbix archive-get %f %p";

    [Theory]
    [InlineData("A", false, CheckStatus.Fail, "Invoke-DrFailover -To B", "waits for repository 1")]
    [InlineData("A", true, CheckStatus.Warn, null, "All backups are unreachable")]
    [InlineData(null, false, CheckStatus.Warn, "Enable-PgWalArchiving", "does not say at which site")]
    [InlineData(null, true, CheckStatus.Warn, null, "may wait 15 s longer")]
    [InlineData(null, true, CheckStatus.Warn, null, "the topology gives repository 1 no site")]
    [InlineData("B", false, CheckStatus.Pass, null, "No data is lost")]
    [InlineData("external", false, CheckStatus.Pass, null, "No data is lost")]
    public void The_site_of_the_repository_and_the_restore_command_decide_a_promotion(
        string? site, bool hasLimit, CheckStatus status, string? command, string finding)
    {
        var state = With(new SampleDeployment(), hasLimit ? RestoreCommand.For("pgbackrest", [1]) : Plain, site);

        var survival = PredictSurvival.Of(state).Single(one => one.Lost == "site A");

        Assert.Equal((status, command), (survival.Status, survival.Remediation));
        Assert.Contains(finding, survival.Finding, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(CheckStatus.Warn, "A")]
    [InlineData(CheckStatus.Warn, "A", "A")]
    [InlineData(CheckStatus.Warn, "A", null)]
    [InlineData(CheckStatus.Pass, "A", "B")]
    [InlineData(CheckStatus.Pass, "external", null)]
    public void Backups_must_be_known_to_outlive_each_site(CheckStatus status, params string?[] sites) =>
        Assert.Equal(status, RepositorySites.Evaluate(With(new SampleDeployment(), Plain, sites).Topology).Status);

    [Fact]
    public void A_standby_that_waits_for_the_archive_is_not_recovered_from_it()
    {
        var lost = new SampleDeployment { StandbyState = "starting" }.WithoutSite("A");

        var readings = lost.Readings with { Backups = new(null, SampleAnswers.Silence), WaitForArchive = [B] };

        var scenario = ScenarioRules.Of(new DeploymentState(readings));

        Assert.Equal("Site A is lost; pg-siteB waits for repository 1", scenario.Title);
        Assert.Equal("Invoke-DrFailover -To B", scenario.Next);
    }

    [Theory]
    [InlineData(64, null, CheckStatus.Pass, "pg_wal is full after about 2 d")]
    [InlineData(4, null, CheckStatus.Warn, "pg_wal is full after about 4 h")]
    [InlineData(64, 2L << 30, CheckStatus.Warn, "pgBackRest drops WAL after about 2 h")]
    public void The_time_without_archiving_comes_from_the_free_space_and_the_rate(
        long freeGibibytes, long? queue, CheckStatus status, string finding)
    {
        var archiver = new SampleDeployment().Readings.Servers[0].Facts.Value!.Archiver with
        {
            ArchivedCount = 128,
            ObservedAt = Now,
            StatisticsSince = Now.AddHours(-2),
            PushQueueMax = queue,
        };

        var check = WalFreeSpace.Evaluate(archiver, 16 << 20, freeGibibytes << 30, [], new(Now.AddDays(-1), Now, 0));

        Assert.Equal(status, check.Status);
        Assert.Contains(finding, check.Finding, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("pgBackRest 2.45", CheckStatus.Pass)]
    [InlineData("pgBackRest 2.58.0", CheckStatus.Pass)]
    [InlineData("pgBackRest 2.59.0", CheckStatus.Warn)]
    [InlineData("pgBackRest 2.60.0dev", CheckStatus.Warn)]
    [InlineData("pgBackRest 2.60.1", CheckStatus.Warn)]
    [InlineData("pgBackRest 2.60.2", CheckStatus.Pass)]
    [InlineData("pgBackRest 2.61.0dev", CheckStatus.Warn)]
    [InlineData("pgBackRest 2.61.0", CheckStatus.Pass)]
    [InlineData("pgBackRest 2.62.0dev", CheckStatus.Pass)]
    [InlineData("pgBackRest", CheckStatus.Error)]
    public void A_pgBackRest_that_stops_at_the_first_error_is_named(string said, CheckStatus status) =>
        Assert.Equal(status, AsynchronousArchiving.EvaluateVersion(A, said).Status);

    [Fact]
    public void The_remedy_for_such_a_pgBackRest_is_the_version_with_the_fix() => Assert.StartsWith(
        "Upgrade pgBackRest to 2.60.2 or later",
        AsynchronousArchiving.EvaluateVersion(A, "pgBackRest 2.59.3").Remediation,
        StringComparison.Ordinal);

    [Fact]
    public void The_months_of_a_new_primary_as_a_standby_do_not_lower_the_rate_of_WAL()
    {
        var archiver = new SampleDeployment().Readings.Servers[0].Facts.Value!.Archiver with
        {
            ArchivedCount = 3,
            LastArchivedWal = "000000020000000100000010",
            ObservedAt = Now,
            StatisticsSince = Now.AddDays(-90),
        };
        (DateTimeOffset, string?)[] backups =
            [(Now.AddHours(-2), "000000010000000000000090"), (Now.AddMinutes(-1), "00000002000000010000000F")];

        var check = WalFreeSpace.Evaluate(archiver, 16 << 20, 4L << 30, backups, new(Now.AddDays(-90), Now, 0));

        Assert.Equal(CheckStatus.Warn, check.Status);
        Assert.Contains("pg_wal is full after about 4 h", check.Finding, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(8, CheckStatus.Pass, "768 MiB an hour, measured over 10 min")]
    [InlineData(0, CheckStatus.Pass, "96 MiB an hour, measured over 10 min")]
    public void The_time_in_which_the_cluster_was_off_does_not_lower_the_rate_of_WAL(
        int closed, CheckStatus status, string finding)
    {
        var archiver = new SampleDeployment().Readings.Servers[0].Facts.Value!.Archiver with
        {
            ArchivedCount = 16,
            LastArchivedWal = "000000020000000000000010",
            ObservedAt = Now,
            StatisticsSince = Now.AddDays(-3),
            WaitingCount = 2,
            OldestWaiting = TimeSpan.FromDays(2),
        };
        var start = Now.AddMinutes(-10);

        var check = WalFreeSpace.Evaluate(
            archiver, 16 << 20, 64L << 30, [(Now.AddDays(-3), "000000010000000000000002")], new(start, start, closed));

        Assert.Equal(status, check.Status);
        Assert.Contains(finding, check.Finding, StringComparison.Ordinal);
    }

    [Fact]
    public void Strict_mode_neither_blocks_nor_saves_commits_that_wait_for_no_standby()
    {
        var state = new SampleDeployment { Config = """ "synchronous_mode_strict": true """ }
            .WhereFacts(A, facts => facts with { Commits = new(new("off", [], ["zabbix"])) });

        var survival = PredictSurvival.Of(state).Single(one => one.Lost == "site A");

        Assert.Equal((CheckStatus.Warn, B), (survival.Status, survival.Primary));
        Assert.Contains("The last commits can be lost", survival.Finding, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("COMPLIANCE", 30, true, CheckStatus.Pass)]
    [InlineData("COMPLIANCE", 30, false, CheckStatus.Warn)]
    [InlineData("COMPLIANCE", 30, null, CheckStatus.Warn)]
    [InlineData("GOVERNANCE", 30, true, CheckStatus.Warn)]
    public void A_lock_counts_if_it_holds_the_last_full_backup_against_every_key(
        string mode, int days, bool? isLocked, CheckStatus status) =>
        Assert.Equal(status, BucketProtection.Evaluate("the bucket", mode, days, isLocked).Status);

    [Theory]
    [InlineData("/var/backup", "nfs4", "/var/backup", true)]
    [InlineData("/var/backup", "fuse", null, true)]
    [InlineData("/var/backup", "xfs", "/var/backup", false)]
    [InlineData("/var", "nfs4", null, false)]
    [InlineData("/var/backup/pg", "nfs4", "/var/backup", false)]
    public void Only_the_storage_of_a_repository_is_unmounted(string point, string type, string? mount, bool may)
    {
        var repository = new RepositorySettings { Type = RepositoryType.Posix, Path = "/var/backup/pg", Mount = mount };

        Assert.Equal(may, BypassWatch.MayDetach(new(point, type, "source", []), repository, "/var/lib/pgsql/data"));
    }

    private static DeploymentState With(SampleDeployment sample, string command, params string?[] sites)
    {
        var all = sample.WhereFacts(B, facts => facts with { RestoreCommand = command }).Readings;
        var first = all.Topology.PgBackRest!.Repository;
        var placed = (sites ?? [null]).Select((site, at) => first with { Number = at + 1, Site = site }).ToList();
        var settings = all.Topology.PgBackRest with { Repository = placed[0], OtherRepositories = placed[1..] };
        return new DeploymentState(all with { Topology = all.Topology with { PgBackRest = settings } });
    }
}
