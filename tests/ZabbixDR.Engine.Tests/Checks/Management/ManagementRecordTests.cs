using ZabbixDR.Engine.Checks;
using ZabbixDR.Engine.Checks.Management;
using ZabbixDR.Engine.Tests.Topology;
using ZabbixDR.Engine.Topology;

namespace ZabbixDR.Engine.Tests.Checks.Management;

/// <summary>version-1.json is what Publish-DrReadiness wrote on the reference lab. Never edit it.</summary>
public sealed class ManagementRecordTests
{
    private readonly string _text = File.ReadAllText(
        Path.Combine(AppContext.BaseDirectory, "Checks", "Management", "Recorded", "version-1.json"));

    private readonly DrTopology _topology = TopologyReader.Parse("/etc/zdr/z.yaml", TopologySamples.Whole).Require();

    private ManagementRecord Record => ManagementRecord.Parse("a", "/record", _text);

    [Fact]
    public void A_record_is_read_with_every_value() =>
        Assert.Equal(_text.TrimEnd(), System.Text.Encoding.UTF8.GetString(Record.ToJson()));

    [Fact]
    public void Only_known_checks_are_recorded() => Assert.Empty(RecordedCheck.Ids.Except(ReadinessChecks.Ids));

    [Theory]
    [InlineData("configuration.age", 180, null)]
    [InlineData("configuration.age", 181, "is 3 h 1 min old")]
    [InlineData("configuration.age", -6, "6 min in the future")]
    [InlineData("backup.age", 0, "does not include this check")]
    public void A_record_counts_only_while_it_is_fresh(string id, int minutes, string? reason)
    {
        var why = RecordedCheck.WhyNot(Record, id, Record.At.AddMinutes(minutes), CheckThresholds.DefaultRecordAge);

        Assert.Equal(reason is null, why is null);
        Assert.Contains(reason ?? "", why ?? "", StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("etcd.snapshot-age")]
    [InlineData("configuration.age")]
    public void An_age_is_evaluated_at_the_time_and_with_the_threshold_of_the_reader(string id)
    {
        var limit = TimeSpan.FromHours(1);
        var hour = new CheckThresholds { SnapshotAge = limit, ConfigurationAge = limit };

        var fresh = Assert.Single(RecordedCheck.Judge(Record, id, _topology, Record.At, hour));
        var old = Assert.Single(RecordedCheck.Judge(Record, id, _topology, Record.At.AddHours(2), hour));

        Assert.Equal((CheckStatus.Pass, CheckStatus.Fail), (fresh.Status, old.Status));
        Assert.EndsWith("(checked by zabbix-node-siteB 2 h ago)", old.Finding, StringComparison.Ordinal);
    }

    [Fact]
    public void Other_thresholds_than_those_of_the_management_host_are_a_warning()
    {
        var same = Record with { Settings = ManagementRecord.SettingsOf(_topology) };

        Assert.Equal([CheckStatus.Pass], Statuses(same));
        Assert.Equal([CheckStatus.Pass, CheckStatus.Warn], Statuses(Record));

        IEnumerable<CheckStatus> Statuses(ManagementRecord record) =>
            RecordedCheck.Judge(record, "schedule.readiness", _topology, record.At, new()).Select(one => one.Status);
    }

    [Theory]
    [InlineData("\"Version\":1", "\"Version\":2")]
    [InlineData("\"Status\":\"Pass\",", "")]
    [InlineData("\"Status\":\"Pass\"", "\"Status\":7")]
    [InlineData("\"Results\":[", "\"Results\":[null,")]
    [InlineData("}", "")]
    public void A_damaged_or_later_record_is_refused(string right, string wrong)
    {
        var text = _text.Replace(right, wrong, StringComparison.Ordinal);

        Assert.Equal(
            "ManagementRecordUnreadable", Assert.Throws<DrException>(() => ManagementRecord.Parse("a", "/r", text)).Id);
    }
}
