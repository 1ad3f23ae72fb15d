using ZabbixDR.Engine.Backups.Keeping;
using ZabbixDR.Engine.Checks.Readiness.Backups;
using ZabbixDR.Engine.PgBackRest.Config;
using ZabbixDR.Engine.PgBackRest.Keeping;
using static ZabbixDR.Engine.Tests.Backups.Keeping.ExpiryCaseTests;
using static ZabbixDR.Engine.Tests.Backups.Keeping.ModelRepository;

namespace ZabbixDR.Engine.Tests.Backups.Keeping;

public sealed class RetentionRecordTests : IDisposable
{
    private const string Years = "F2025-01-05 F2026-01-04 F2026-12-27 F2027-01-03 F2027-01-10 D2027-01-11";

    private static readonly RepositorySettings s_yearly = WithKeep() with { RetentionYearly = 10 };
    private readonly ExpirySteps _steps = new();

    public void Dispose() => _steps.Dispose();

    // The values are the stored format, which later versions must still read.
    [Theory]
    [InlineData("version=1,full=2,diff=7,weekly=4,monthly=12,yearly=3", false)]
    [InlineData("version=1,full=1,diff=6", false)]
    [InlineData("version=1,full=3,diff=7", true)]
    [InlineData("version=1,days=1,diff=7", true)]
    [InlineData("version=1,full=2,diff=10", true)]
    [InlineData("version=1,full=2", true)]
    [InlineData("version=1,full=2,diff=7,weekly=5", true)]
    [InlineData("version=1,full=2,diff=7,monthly=100", true)]
    [InlineData("version=1,full=2,diff=7,yearly=10", true)]
    [InlineData("version=2,full=1,diff=1", true)]
    [InlineData("version=1,full=1,diff=1,daily=1", true)]
    [InlineData("version=1,full=1,diff=1; exit", true)]
    public void Nothing_expires_if_any_copy_of_the_record_asks_for_more(string record, bool isRefused)
    {
        var settings =
            WithKeep() with { RetentionDiff = 7, RetentionWeekly = 4, RetentionMonthly = 12, RetentionYearly = 3 };
        var repository = Make(settings, Years);
        repository.Sets[1].Annotations["zabbixdr-retention"] = record;

        Assert.Equal(isRefused, _steps.Of(repository) is [ExpirySteps.Refused]);
        Assert.NotEqual([ExpirySteps.Refused], _steps.Of(repository.Install()));
    }

    [Fact]
    public void An_interrupted_installation_does_not_shorten_the_retention()
    {
        var repository = Make(s_yearly, Years);
        repository.Settings = WithKeep();

        Assert.Equal([ExpirySteps.Refused], _steps.Of(repository.Install(most: 4)));
        Assert.Contains("expire --set=20250105-000000F", _steps.Of(repository.Install()));
    }

    [Fact]
    public void A_topology_without_keep_sees_the_kept_sets_until_it_is_installed()
    {
        var repository = Make(s_yearly, Years);
        repository.Settings = WithKeep() with { RetentionKeep = null };

        Assert.Equal("yearly backup of 2025", repository.Read()[0].KeepReason);
        Assert.NotNull(RetentionRecord.Exceeding(repository.Settings, repository.Read()));
        Assert.DoesNotContain(repository.Install().Read(), set => set.IsKept || set.Annotations.Count > 0);
    }

    [Fact]
    public void Without_a_record_a_session_expires_by_its_topology_and_a_job_records_its_own()
    {
        var repository = Make(WithKeep(), Years);
        repository.Sets.ForEach(set => set.Annotations.Clear());

        Assert.Null(repository.Plan().ToRecord(repository.Settings));
        Assert.Equal(3, repository.Plan().ToRemove.Count);
        Assert.Equal(
            "annotate --set=20270110-000000F --annotation=zabbixdr-retention=version=1,full=2",
            _steps.OfJob(repository, repository.Info)[0]);
    }

    [Fact]
    public void The_record_moves_to_another_set_before_its_only_holder_is_removed()
    {
        var repository = Make(s_yearly, Years);
        repository.Sets[..4].ForEach(set => set.Annotations.Clear());

        var copy = RetentionRecord.ToCopy(repository.Read(), 1, going: "20270110-000000F");

        Assert.Equal(("20270103-000000F", "version=1,full=2,yearly=10"), (copy?.Set.Label, copy?.Record.Text));
    }

    [Fact]
    public void A_shorter_retention_lists_what_goes_and_what_is_kept_for_a_shorter_time()
    {
        var repository = Make(s_yearly with { RetentionWeekly = 1 }, Years);
        repository.Settings = s_yearly with { RetentionYearly = 2 };

        RetentionInFile[] files = [new(Retention.Guard, Retention.Guard)];
        var change = new RetentionChange(repository.Settings, files, (repository.Read(), null), repository.Now);

        Assert.Equal(
            [
                "removes with the next backup: 20250105-000000F",
                "keeps only until 2028-01-01 00:00:00Z: 20260104-000000F",
                "removes with the next backup: 20261227-000000F",
                "keeps only until 2029-01-01 00:00:00Z: 20270103-000000F",
                "removes later: 20270110-000000F",
            ],
            change.Text.Split("\n  ").Skip(1).Select(line => line.Split(" (now kept until ")[0]));
    }

    [Fact]
    public void Readiness_warns_of_a_longer_retention_that_is_not_recorded()
    {
        var sets = Make(WithKeep(), Years).Read();

        Assert.Null(BackupExpiry.OfRecord(WithKeep(), sets));
        Assert.Equal(CheckStatus.Warn, BackupExpiry.OfRecord(s_yearly, sets)?.Status);
    }

    [Fact]
    public void Periods_without_a_backup_move_the_end_of_a_kept_set()
    {
        var sets = Make(WithKeep() with { RetentionMonthly = 2 }, "F2026-03-01 F2026-06-01").Read();

        Assert.Equal([TimeOf("2027-01-20 12:00"), TimeOf("2027-02-01")], sets.Select(set => set.KeptUntil!.Value));
        Assert.Equal("monthly backup of 2026-03, until the next full backup", sets[0].KeepReason);
    }
}
