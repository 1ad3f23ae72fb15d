using ZabbixDR.Engine.Recovery.Acceptance;
using ZabbixDR.Engine.Recovery.Steps.Examination;
using ZabbixDR.Engine.Recovery.Steps.Ids;
using ZabbixDR.Engine.Zabbix;

namespace ZabbixDR.Engine.Tests.Recovery.PointInTime;

/// <summary>What a recovery says about Zabbix's data, its version and its ids.</summary>
public sealed class ExaminationTests
{
    [Fact]
    public void Hosts_are_compared_by_id_and_a_list_that_was_not_read_is_not_compared()
    {
        var then = new ZabbixSurvey { Hosts = [new(1, "web01"), new(2, "db01")], Templates = [new(9, "Linux")] };
        var now = new ZabbixSurvey { Hosts = [new(2, "db1"), new(3, "web01")] };

        Assert.Equal(
            [
                "hosts that come back (1): web01", "hosts that are lost (1): web01",
                "hosts with an earlier name (1): db01 (now db1)",
            ],
            ZabbixFindings.Compare(then, now).Select(finding => finding.Text));
    }

    [Fact]
    public void A_postponed_examination_is_named_in_the_prompt_and_is_no_finding()
    {
        var paused = DataSurvey.Of(new ZabbixSurvey { Locked = [nameof(ZabbixSurvey.Users)] }, []);
        var data = new ExaminedData(paused, null, "zabbix");
        var chosen = new CutoverNotes(HoldAlerts: false, SuspendRetention: false);

        Assert.Equal(["Users"], Assert.Single(data.Risks(chosen)).Names);
        Assert.Empty(data.Describe(chosen));
        Assert.Equal(["Users"], data.Note(chosen).Locked);
    }

    [Fact]
    public void A_token_that_was_revoked_or_replaced_works_again_and_so_does_an_old_password()
    {
        var then = new ZabbixSurvey { Tokens = [new(1, "ci", "a"), new(2, "x", "b")], Users = [new(1, "Admin", "a")] };
        var now = new ZabbixSurvey { Tokens = [new(1, "ci", "c")], Users = [new(1, "Admin", "b")] };

        Assert.Equal(
            ["users.changed Admin", "tokens.back ci x", "tokens.lost ci"],
            ZabbixFindings.Compare(then, now).Select(finding => string.Join(' ', finding.Names.Prepend(finding.Id))));
    }

    [Theory]
    [InlineData("100", "250", false, false, "will be read again", null)]
    [InlineData(null, "250", false, false, "will be read again", null)]
    [InlineData("100", "250", true, false, "will not be read", "250")]
    [InlineData("100", "250", false, true, "will not be read", "250")]
    [InlineData("100", "100", false, false, null, null)]
    [InlineData("100", null, true, true, null, null)]
    public void Later_traps_are_skipped_if_alerts_are_held_back_or_the_history_is_kept(
        string? then, string? now, bool holdAlerts, bool keepHistory, string? said, string? position)
    {
        var data = new ExaminedData(Survey(then), Survey(now), "zabbix");
        var chosen = new CutoverNotes(holdAlerts, SuspendRetention: false) { KeepHistory = keepHistory };

        var finding = data.Describe(chosen).SingleOrDefault(one => one.Id == "traps");

        Assert.Equal(said, finding?.Text[..(said?.Length ?? 0)]);
        Assert.Equal(position, data.Note(chosen).TrapPosition?["snmp_lastsize"]);

        static DataSurvey Survey(string? offset)
        {
            var read = offset is null ? null : new Dictionary<string, string> { ["snmp_lastsize"] = offset };
            return new(new Dictionary<string, SurveyedTable[]?>(), new ZabbixSurvey { TrapPosition = read }, []);
        }
    }

    // The first line of zabbix_server -V.
    [Theory]
    [InlineData("zabbix_server (Zabbix) 7.0.22", "7.0")]
    [InlineData("zabbix_server (Zabbix) 6.0.14rc1", "6.0")]
    [InlineData("zabbix_server (Zabbix) 7.0.0beta2", null)]
    [InlineData("", null)]
    public void The_installed_version_is_that_of_a_release(string output, string? version) =>
        Assert.Equal(version, SchemaMismatch.ParseRelease(output)?.ToString());

    [Theory]
    [InlineData(6000000, 7000000, "6.0 6.0", null)]
    [InlineData(6040000, 7000000, "7.0 7.0", "True upgrades it")]
    [InlineData(6050123, 7000000, "7.0", "True upgrades it")]
    [InlineData(7000000, 7000000, "6.0 6.0", "True An older server")]
    [InlineData(7000000, 7000000, "7.0 6.0", "False An older server")]
    [InlineData(6000000, 7000000, "", "True the database in use has 7.0")]
    [InlineData(6000000, null, "", null)]
    [InlineData(null, 7000000, "7.0", null)]
    public void The_schema_must_fit_the_installed_servers(int? recovered, int? inUse, string installed, string? said)
    {
        var servers = installed.Split(' ', StringSplitOptions.RemoveEmptyEntries)
            .Select(version => ("zbx", Version.Parse(version)));

        var mismatch = SchemaMismatch.Find(recovered, inUse, [.. servers]);

        Assert.Equal(said?.Split(' ')[0], mismatch?.IsTotal.ToString());
        Assert.Contains(said?.Split(' ', 2)[1] ?? "", mismatch?.Text ?? "", StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("items.itemid", 10_100, 10_005, true)]
    [InlineData("items.itemid", 10_101, 5, false)]
    [InlineData("items.itemid", 100, 10_006, false)]
    [InlineData("hosts.hostid", 1, 5, false)]
    public void Ids_are_advanced_again_only_beyond_the_margin(string table, int id, int sequence, bool isCovered)
    {
        Assert.Equal(isCovered, Counters("items.itemid", 100, 5).Covers(Counters(table, id, sequence)));

        static IdCounters Counters(string table, int id, int sequence) =>
            new(new() { [table] = id }, new() { ["zabbix"] = new() { ["public.s"] = sequence } }, []);
    }

    [Fact]
    public void A_search_for_the_newest_value_that_ran_out_of_time_says_so() => Assert.Equal(
        "1970-01-01 00:01:00Z or later", ZabbixContent.Parse("7000000|1|2|60|unfinished").ByName.Last().Value);
}
