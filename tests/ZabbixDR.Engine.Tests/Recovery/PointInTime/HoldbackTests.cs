using ZabbixDR.Engine.Recovery.Steps.Examination;
using ZabbixDR.Engine.Recovery.Steps.Hosts;
using ZabbixDR.Engine.Recovery.Steps.Ids;

namespace ZabbixDR.Engine.Tests.Recovery.PointInTime;

/// <summary>The rules for the rarer cases. ZabbixSqlTests has the usual ones, on Zabbix's own tables.</summary>
public sealed class HoldbackTests
{
    private const uint Mistake = 700;

    private static readonly CutoverNotes s_back = new(false, false) { GoesBack = true };
    private static readonly Account s_admin = new(1, "Admin", "old", 3, Account.SuperAdmin);
    private static readonly Account s_anna = new(2, "anna", "hers", 2, 2) { Groups = [new(7)] };

    [Theory]
    [InlineData(null, true, "")]
    [InlineData(TrustedPassword.Current, false, "new hash")]
    [InlineData(TrustedPassword.Recovered, false, "")]
    public void The_last_super_admin_keeps_the_password_that_the_user_trusts(
        TrustedPassword? trusted, bool isAsked, string hash)
    {
        var changed = s_admin with { Password = "new", Hash = "new hash" };

        var held = Decide(Logins(s_admin), Logins(changed), s_back with { TrustedPassword = trusted });

        Assert.Equal(isAsked ? new LastAdmin("Admin", HasCurrentPassword: true) : null, held.Undecided);
        Assert.Equal(isAsked, held.LockedPasswords is [1]);
        Assert.Equal(hash, string.Concat(held.CurrentPasswords.Select(one => one.Hash)));
    }

    [Fact]
    public void A_super_admin_who_was_replaced_has_no_current_password_to_trust()
    {
        var (then, now) = (Logins(s_admin), Logins(s_admin with { Id = 9, Name = "successor" }));

        var current = Decide(then, now, s_back with { TrustedPassword = TrustedPassword.Current });
        var recovered = Decide(then, now, s_back with { TrustedPassword = TrustedPassword.Recovered });

        Assert.Equal(new LastAdmin("Admin", HasCurrentPassword: false), current.Undecided);
        Assert.Empty(recovered.DisabledUsers);
    }

    [Theory]
    [InlineData(1, 1, true, true)]
    [InlineData(5, 2, true, true)]
    [InlineData(3, 3, true, false)]
    [InlineData(2, 2, false, true)]
    [InlineData(2, 2, true, false)]
    public void A_user_who_has_lost_a_role_or_a_group_stays_disabled(int role, int type, bool inGroup, bool isDisabled)
    {
        var later = s_anna with { Role = role, RoleType = type, Groups = inGroup ? [new(7), new(8)] : [new(8)] };

        Assert.Equal(isDisabled, Decide(Logins(s_admin, s_anna), Logins(s_admin, later), s_back).DisabledUsers is [2]);
    }

    [Theory]
    [InlineData(Mistake, false)]
    [InlineData(Mistake + 1, true)]
    public void A_user_whom_the_mistake_only_touched_stays_disabled_after_a_later_deletion(uint by, bool isDisabled)
    {
        var now = Logins(s_admin) with { DeletedLogins = [new(0, 2) { Xmin = by }] };

        var held = Decide(Logins(s_admin, s_anna with { Xmax = [Mistake] }), now, s_back with { Mistake = Mistake });

        Assert.Equal(isDisabled, held.DisabledUsers is [2]);
    }

    [Fact]
    public void An_empty_table_of_users_revokes_nobody_and_ends_all_sessions()
    {
        var held = Decide(Logins(s_admin, s_anna), Logins(), s_back);

        Assert.Equal((0, 0), (held.DisabledUsers.Count, held.KeptSessions!.Count));
        Assert.Equal(["user Admin", "user anna"], Assert.Single(held.Findings).Names);
    }

    [Fact]
    public void The_exact_state_and_a_recovery_that_undoes_nothing_hold_nothing_back()
    {
        var then = Logins(s_admin) with { Running = [new(1, 3, 50, 1) { HasCommand = true }] };
        CutoverNotes[] choices = [s_back with { ResendAlerts = true, RestoreLogins = true }, new(false, false)];

        Assert.False(Decide(then, null, s_back).ChangesSameAs(new()));
        Assert.All(choices, chosen => Assert.True(Decide(then, null, chosen).ChangesSameAs(new())));
    }

    [Theory]
    [InlineData(9000000, "knows the tables of")]
    [InlineData(7050000, "an unfinished upgrade")]
    public void An_unknown_schema_is_left_as_it_is(int version, string why)
    {
        var held = Decide(Logins(s_admin) with { Version = version }, null, s_back);

        Assert.True(held.ChangesSameAs(new()));
        Assert.Contains(why, Assert.Single(held.ToDo), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(true, true, 1)]
    [InlineData(true, false, 0)]
    [InlineData(false, true, 0)]
    public void A_job_is_suspended_only_if_it_would_drop_a_partition_that_comes_back(bool isDue, bool isBack, int count)
    {
        SurveyedTable[] all = [new("public.history", 0, 0), new("public.old", 0, 0, Parent: "public.history")];
        var job = new RetentionJob("pg_partman", "", "") { Table = "public.history", IsDue = isDue };
        var data = new ExaminedData(Survey(all), Survey(isBack ? all[..1] : all), "zabbix") { Jobs = [job] };

        Assert.Equal(count, data.Decide(s_back).Jobs.Count);

        static DataSurvey Survey(SurveyedTable[] tables) =>
            new(new Dictionary<string, SurveyedTable[]?> { ["zabbix"] = tables }, new(), []);
    }

    [Fact]
    public void Monitoring_that_was_installed_after_the_target_is_to_be_installed_again() => Assert.Contains(
        "Install-DrMonitoring",
        Assert.Single(Decide(new() { Templates = [] }, new() { Templates = [new(1, "ZabbixDR")] }, s_back).ToDo));

    [Fact]
    public void Unknown_ids_are_skipped_by_more_than_a_busy_server_gives_out_and_without_a_warning()
    {
        var sequences = new Dictionary<string, decimal> { ["public.changelog_changelogid_seq"] = 1 };
        var old = new IdCounters(new() { ["events.eventid"] = 5 }, new() { ["zabbix"] = sequences }, []);

        var guess = old.After(TimeSpan.FromDays(1));

        Assert.True(guess.Covers(old with { Zabbix = new() { ["events.eventid"] = 15_000_000 } }));
        Assert.Empty(guess.Unread);
    }

    [Fact]
    public void The_hosts_file_of_a_new_host_gets_only_the_names_that_it_lacks() => Assert.Equal(
        ["10.77.9.40 nas.old", "10.77.9.41 mail"],
        HostOwnFiles.FindMissingNames(
            "127.0.0.1\tlocalhost\r\n10.77.9.40 NAS nas.old # storage\n#10.0.0.1 off\n 10.77.9.41 mail",
            "127.0.0.1 localhost\n10.77.9.50 nas # mail\n"));

    private static ZabbixSurvey Logins(params Account[] accounts) =>
        new() { Accounts = accounts, ApiTokens = [], Sessions = ["one"] };

    private static Holdbacks Decide(ZabbixSurvey then, ZabbixSurvey? now, CutoverNotes chosen) =>
        new ExaminedData(DataSurvey.Of(then, []), now is null ? null : DataSurvey.Of(now, []), "zabbix").Decide(chosen);
}
