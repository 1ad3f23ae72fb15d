using System.Text.RegularExpressions;
using static ZabbixDR.Engine.Tests.Backups.Keeping.ModelRepository;

namespace ZabbixDR.Engine.Tests.Backups.Keeping;

/// <summary>
/// One table of cases for the module and the scheduled job. A set is its type and its day, with ! for page errors, ?
/// for a missing file, and = before its mark. In the steps, sets are numbered from 0.
/// </summary>
public sealed partial class ExpiryCaseTests : IDisposable
{
    private readonly ExpirySteps _steps = new();

    public void Dispose() => _steps.Dispose();

    [Theory]
    [InlineData("F2027-01-01 D2027-01-02 F2027-01-08 F2027-01-15", "remove 0, WAL 2")]
    [InlineData("F2027-01-15", "WAL 1")]
    [InlineData("F2027-01-01=forever D2027-01-02 I2027-01-03 F2027-01-08 F2027-01-15", "note 0, remove 1, WAL 2")]
    [InlineData(
        "F2027-01-01 D2027-01-02 D2027-01-03 I2027-01-04=forever I2027-01-05 F2027-01-08 F2027-01-15",
        "note 0, note 2, note 3, remove 4, remove 1, WAL 2")]
    [InlineData("F2027-01-01 F2027-01-08=forever F2027-01-15", "remove 0, WAL 2")]
    [InlineData("F2027-01-01=2027-01-20 F2027-01-08 F2027-01-15", "note 0, WAL 2")]
    [InlineData("F2027-01-01=2027-01-19 F2027-01-08 F2027-01-15", "remove 0, WAL 2")]
    [InlineData("F2027-01-01=2027-01-20T12:00:00Z F2027-01-08 F2027-01-15", "note 0, WAL 2")]
    [InlineData("F2027-01-01=2027-01-20T11:59:59Z F2027-01-08 F2027-01-15", "remove 0, WAL 2")]
    [InlineData("F2027-01-01=2028-02-29 F2027-01-08 F2027-01-15", "note 0, WAL 2")]
    [InlineData("F2027-01-01=9999-12-31 F2027-01-08 F2027-01-15", "note 0, WAL 2")]
    public void A_mark_keeps_its_set_and_the_sets_that_it_needs_until_it_ends(string sets, string steps) =>
        Assert.Equal(steps, StepsOf(Make(WithKeep(), sets)));

    // Their labels are longer than one argument of a program may be.
    [Fact]
    public void Thousands_of_sets_expire_at_once()
    {
        var repository = new ModelRepository(WithKeep()) { Now = TimeOf("2027-01-01") };
        foreach (var type in $"F{new string('D', 4000)}FF")
        {
            repository.Now = repository.Now.AddMinutes(15);
            repository.Take(type);
        }

        Assert.Contains($"expire --set={repository.Sets[0].Label}", _steps.OfJob(repository, repository.Info));
    }

    [Theory]
    [InlineData("soon")]
    [InlineData("Forever")]
    [InlineData("2027-02-29")]
    [InlineData("2027-13-01")]
    [InlineData("2027-01-00")]
    [InlineData("0000-01-01")]
    [InlineData("2020-01-01T24:00:00Z")]
    [InlineData("2020-01-01T00:00:00+01:00")]
    public void Nothing_expires_while_any_mark_cannot_be_read(string mark) => Assert.Equal(
        ExpirySteps.Refused, StepsOf(Make(WithKeep(), $"F2027-01-01 F2027-01-08 F2027-01-15={mark}")));

    [Theory]
    // 2027-01-04 and 2027-01-11 are Mondays.
    [InlineData(
        3, 0, 0, "F2027-01-03 F2027-01-04 F2027-01-10 F2027-01-11 F2027-01-18", "note 1, note 3, remove 2, remove 0")]
    [InlineData(0, 2, 0, "F2026-11-30 F2026-12-01 F2026-12-31 F2027-01-15", "note 1, remove 2, remove 0")]
    [InlineData(0, 2, 0, "F2026-12-01! F2026-12-08 F2027-01-15", "note 1, remove 0")]
    [InlineData(0, 2, 0, "F2026-12-01? F2026-12-08 F2027-01-15", "note 1, remove 0")]
    [InlineData(0, 3, 0, "F2024-02-29 F2024-03-01 F2026-06-01 F2027-01-15", "note 1, note 2, remove 0")]
    [InlineData(0, 0, 2, "F2025-12-31 F2026-01-01 F2026-12-31 F2027-01-15", "note 1, remove 2, remove 0")]
    [InlineData(0, 2, 0, "F2026-12-01 F2027-01-15 F2031-01-01", "note 0, note 1")]
    [InlineData(
        1, 2, 3, "F2025-03-01 F2026-01-04 F2026-11-01 F2026-12-06 F2027-01-15", "note 0, note 1, note 3, remove 2")]
    public void The_first_valid_full_backup_of_each_of_the_newest_periods_is_kept(
        int weekly, int monthly, int yearly, string sets, string steps)
    {
        var settings =
            WithKeep(full: 1) with { RetentionWeekly = weekly, RetentionMonthly = monthly, RetentionYearly = yearly };

        Assert.Equal($"{steps}, WAL 1", StepsOf(Make(settings, sets)));
    }

    // Two full backups stay, and as many of them and the differential backups as the second value says.
    [Theory]
    [InlineData("F2027-01-01 F2027-01-08 F2027-01-15!", 9, false)]
    [InlineData("F2027-01-01 F2027-01-08 F2027-01-15?", 9, false)]
    [InlineData("F2027-01-01! F2027-01-08! F2027-01-15!", 9, false)]
    [InlineData("F2027-01-01 F2027-01-08! F2027-01-15", 9, false)]
    [InlineData("F2027-01-01 F2027-01-08? F2027-01-15", 9, false)]
    [InlineData("F2026-01-01=forever F2027-01-01 F2027-01-08! F2027-01-15", 9, false)]
    [InlineData("F2027-01-01! D2027-01-02 F2027-01-08 D2027-01-09", 2, false)]
    [InlineData("F2027-01-01! F2027-01-08 F2027-01-15", 9, true)]
    [InlineData("F2027-01-01! F2027-01-08! F2027-01-15", 9, true)]
    [InlineData("F2027-01-01! F2027-01-08! D2027-01-09 D2027-01-10! F2027-01-15", 9, true)]
    [InlineData("F2026-12-25 F2027-01-01! F2027-01-08 F2027-01-15", 9, true)]
    [InlineData("F2027-01-01 F2027-01-08 D2027-01-09! F2027-01-15", 9, true)]
    [InlineData("F2027-01-08 D2027-01-09! F2027-01-15", 9, true)]
    public void Nothing_expires_if_the_newest_set_is_damaged_or_a_damaged_one_would_replace_an_intact_one(
        string sets, int diff, bool isExpired) => Assert.All(
        new[] { WithKeep(), WithKeep() with { RetentionKeep = null } },
        settings => Assert.Equal(
            isExpired, StepsOf(Make(settings with { RetentionDiff = diff }, sets)) != ExpirySteps.Refused));

    [Theory]
    [InlineData("F2027-01-01 F2027-01-08 F2027-01-15", "remove 0, WAL 2")]
    [InlineData("F2027-01-01 F2027-01-08! F2027-01-15", ExpirySteps.Refused)]
    public void The_sets_from_before_a_major_upgrade_follow_the_same_rules(string sets, string steps)
    {
        var repository = Make(WithKeep(), sets);
        repository.Sets[..2].ForEach(set => set.DatabaseId = 1);
        repository.Sets[2].Timeline = 1;

        Assert.Equal(steps, StepsOf(repository));
    }

    // Without keep, one command of pgBackRest does it all, and that knows every set.
    [Theory]
    [InlineData(true, ExpirySteps.Refused)]
    [InlineData(null, "expire")]
    public void No_set_is_removed_by_its_label_while_backup_info_lacks_one(bool? keep, string steps)
    {
        var repository = Make(WithKeep() with { RetentionKeep = keep }, "F2027-01-01 F2027-01-08 F2027-01-15");
        repository.Unlisted = repository.Sets[1];

        Assert.Equal(steps, StepsOf(repository));
    }

    [Fact]
    public void Nothing_expires_without_keep_while_the_repository_has_recorded_it()
    {
        var repository = Make(WithKeep(), "F2027-01-01=forever F2027-01-08 F2027-01-15");
        repository.Settings = WithKeep() with { RetentionKeep = null };

        Assert.Equal(ExpirySteps.Refused, StepsOf(repository));
    }

    // This difference is intended. Whoever turns keeping off agrees that pgBackRest's own expiry deletes these sets.
    [Fact]
    public void After_keeping_was_turned_off_only_the_module_still_spares_a_marked_set()
    {
        var repository = Make(WithKeep() with { RetentionKeep = null }, "F2027-01-01=forever F2027-01-08 F2027-01-15");

        Assert.Equal(
            ["annotate", "expire --repo1-retention-archive"],
            _steps.OfModule(repository).Select(step => step.Split([" --set", "="], StringSplitOptions.None)[0]));
        Assert.Equal(["expire"], _steps.OfJob(repository, repository.Info));
    }

    [Theory]
    [InlineData("[global]\nexpire-auto=n", false)]
    [InlineData("[global:backup]\n  expire-auto = n\r\n", false)]
    [InlineData("[zabbix]\nexpire-auto=n\n[global:backup]\nexpire-auto=y", false)]
    [InlineData("[zabbix:backup]\nexpire-auto=y\n[zabbix]\nexpire-auto=n", true)]
    [InlineData("[other]\nexpire-auto=n", true)]
    [InlineData("[global]\n#expire-auto=n", true)]
    public void Nothing_expires_where_pgbackrest_conf_turns_it_off(string configuration, bool isExpired)
    {
        var repository = Make(WithKeep(), "F2027-01-01 F2027-01-08 F2027-01-15");
        repository.Configuration = configuration;

        Assert.Equal(isExpired ? "remove 0, WAL 2" : ExpirySteps.Refused, StepsOf(repository));
    }

    [Fact]
    public void By_days_the_WAL_stays_from_the_last_full_backup_before_the_period()
    {
        var settings = WithKeep(full: null) with { RetentionDays = 10 };

        var steps = StepsOf(Make(settings, "F2026-12-01=forever F2026-12-25 F2027-01-01 F2027-01-12 F2027-01-19"));

        Assert.Equal("note 0, remove 1, WAL 3", steps);
    }

    [Fact]
    public void A_kept_differential_backup_has_all_its_WAL_while_its_full_backup_is_within_the_retention()
    {
        var settings = WithKeep() with { RetentionDiff = 1 };

        var steps = StepsOf(Make(settings, "F2027-01-01 D2027-01-02=forever D2027-01-03 D2027-01-04"));

        Assert.Equal("remove 2, WAL 1", steps);
    }

    [Theory]
    [InlineData(1, "remove 0, WAL 2")]
    [InlineData(2, "remove 0, expire")]
    public void No_WAL_expires_while_a_newer_backup_is_on_a_lower_timeline(int firstOnLower, string steps)
    {
        var repository = Make(WithKeep(), "F2027-01-01 F2027-01-08 F2027-01-15");
        repository.Sets[firstOnLower..].ForEach(set => set.Timeline = 2);

        Assert.Equal(steps, StepsOf(repository));
    }

    [Fact]
    public void A_retention_of_WAL_in_pgbackrest_conf_stays_in_effect()
    {
        var repository = Make(WithKeep(), "F2027-01-01 F2027-01-08 F2027-01-15");
        repository.HasWalRetention = true;

        Assert.Equal("remove 0, expire", StepsOf(repository));
    }

    [Theory]
    [InlineData("zabbixdr-keep-reason", "\",\"zabbixdr-keep\":\"forever\" }]} \\")]
    [InlineData("label", "20270115-000000F")]
    [InlineData("error", "true")]
    [InlineData("backup", "$(exit 1) 'ü' [{")]
    public void The_text_of_other_annotations_has_no_effect(string key, string value)
    {
        var repository = Make(WithKeep(), "F2026-12-01=forever F2027-01-01 F2027-01-08 F2027-01-15");
        repository.Sets.ForEach(set => set.Annotations[key] = value);

        Assert.Equal("note 0, remove 1, WAL 2", StepsOf(repository));
    }

    [Fact]
    public void The_job_expires_nothing_if_the_list_of_backups_is_empty_or_cut_off()
    {
        var repository = Make(WithKeep(), "F2027-01-01 F2027-01-08 F2027-01-15");

        Assert.All(
            ["", "[]", repository.Info[..^200], Make(WithKeep(), "").Info],
            info => Assert.Equal([ExpirySteps.Refused], _steps.OfJob(repository, info)));
    }

    [Fact]
    public void A_set_tells_why_it_is_kept_and_until_when()
    {
        var settings = WithKeep() with { RetentionWeekly = 1, RetentionMonthly = 2 };
        var repository =
            Make(settings, "F2026-12-06 I2026-12-07=2027-06-30 F2027-01-03 F2027-01-10=forever F2027-01-18");
        repository.Sets[1].Annotations["zabbixdr-keep-reason"] = "Before the upgrade";

        var sets = repository.Read().Select(set => $"{set.KeptAs} | {set.KeptUntil:u} | {set.KeepReason}");

        Assert.Equal(
            [
                "Monthly, Dependency | 2027-06-30 23:59:59Z | monthly backup of 2026-12; "
                    + "needed by 20261206-000000F_20261207-000000I",
                "Protected | 2027-06-30 23:59:59Z | Before the upgrade",
                "Monthly | 2027-03-01 00:00:00Z | monthly backup of 2027-01",
                "Protected |  | protected",
                "Weekly | 2027-01-25 00:00:00Z | weekly backup of 2027-W03",
            ],
            sets);
    }

    internal static ModelRepository Make(RepositorySettings settings, string sets)
    {
        var repository = new ModelRepository(settings);
        foreach (var parts in sets.Split(' ', StringSplitOptions.RemoveEmptyEntries).Select(set => set.Split('=')))
        {
            repository.Now = TimeOf(parts[0][1..11]);
            var set = repository.Take(parts[0][0]);
            set.HasPageErrors = parts[0].EndsWith('!');
            if (parts[0].EndsWith('?'))
            {
                set.Annotations["zabbixdr-missing-files"] = "base/5/20";
            }

            if (parts is [_, var mark])
            {
                set.Annotations["zabbixdr-keep"] = mark;
            }
        }

        repository.Now = TimeOf("2027-01-20 12:00");
        return repository.Install();
    }

    private string StepsOf(ModelRepository repository)
    {
        return string.Join(", ", _steps.Of(repository).Select(step => Step().Replace(step, Short)));

        string Short(Match step) => step.Groups["label"] is { Success: true, Value: var label }
            ? $"{(step.Value[0] == 'a' ? "note" : "remove")} {repository.Sets.FindIndex(set => set.Label == label)}"
            : $"WAL {step.Groups["fulls"]}";
    }

    [GeneratedRegex(@"^\w+ (--set=(?<label>\S+)|--repo1-retention-archive=(?<fulls>\d+)).*")]
    private static partial Regex Step();
}
