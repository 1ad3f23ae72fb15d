using System.Text.Json.Nodes;
using ZabbixDR.Engine.Checks;
using ZabbixDR.Engine.Topology;

namespace ZabbixDR.Engine.Tests.Topology;

public sealed class ReadinessSectionTests
{
    private const string Path = "/etc/zdr/zabbixdr.yaml";

    [Fact]
    public void Every_key_reaches_its_threshold()
    {
        var topology = TopologyReader.Parse(Path, TopologySamples.Whole).Require();

        Assert.Equal(
            new CheckThresholds
            {
                BackupAge = TimeSpan.FromHours(12),
                FullBackupAge = TimeSpan.FromDays(32),
                ArchiveAge = TimeSpan.FromMinutes(10),
                SnapshotAge = TimeSpan.FromHours(13),
                ConfigurationAge = TimeSpan.FromHours(14),
                DrillAge = TimeSpan.FromDays(15),
                RecordAge = TimeSpan.FromMinutes(45),
                CertificateValidity = TimeSpan.FromDays(30),
                ClockSkew = TimeSpan.FromSeconds(2),
                FreePercent = 20,
                TimeLimit = TimeSpan.FromMinutes(2),
            },
            CheckThresholds.Of(topology) with { FailOnWarning = new CheckThresholds().FailOnWarning });
        Assert.Equal(new CheckThresholds(), CheckThresholds.Of(topology with { Readiness = null }));
        Assert.Equal("/etc/zdr/runbook", topology.Readiness!.Runbook);
        Assert.Equal(["recovery.drill"], CheckThresholds.Of(topology).FailOnWarning);
        var accepted = Assert.Single(topology.Readiness.Accepted);
        Assert.Equal(new DateTimeOffset(2027, 3, 31, 23, 59, 59, TimeSpan.Zero), accepted.Until);
        Assert.Equal((CheckStatus.Warn, "pg-siteB"), (accepted.Status, Assert.Single(accepted.Nodes)));
    }

    [Theory]
    [InlineData("cluster.rewind:", "cluster.rewnid:\n     ", "Did you mean cluster.rewind?")]
    [InlineData("status: warn, ", "", "status is missing")]
    [InlineData("status: warn", "status: pass", "one of warn, fail, error")]
    [InlineData("reason: \"We rebuild: it is small\", ", "", "reason is missing")]
    [InlineData("We rebuild: it is small", " ", "must say why")]
    [InlineData("until: 2027-03-31, ", "", "until is missing")]
    [InlineData("2027-03-31", "03/04/2027", "year-month-day")]
    [InlineData("2027-03-31", "2027-02-30", "year-month-day")]
    [InlineData("nodes: [pg-siteB]", "nodes: [pg-sitB]", "Did you mean pg-siteB?")]
    [InlineData("nodes: [pg-siteB]", "nodes: []", "is empty")]
    [InlineData("  timeout: 2m", "  timeout: 0", "more than 0")]
    [InlineData("  timeout: 2m", "  timeout: 50d", "at most 49d")]
    [InlineData("[recovery.drill]", "[recovery.dril]", "Did you mean recovery.drill?")]
    [InlineData("maxBackupAge", "maxBakupAge", "Did you mean maxBackupAge?")]
    public void A_mistake_is_an_error_with_its_line(string right, string wrong, string message)
    {
        var whole = TopologySamples.Whole;
        var line = whole[..whole.IndexOf(right, StringComparison.Ordinal)].Count(letter => letter == '\n') + 1;

        var read = TopologyReader.Parse(Path, whole.Replace(right, wrong, StringComparison.Ordinal));

        var error = Assert.Single(read.Diagnostics, one => one.Severity == DiagnosticSeverity.Error);
        Assert.Equal(line, error.Line);
        Assert.Contains(message, error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void The_reader_and_the_schema_know_the_ids_of_all_checks()
    {
        var section = JsonNode.Parse(TopologySchema.Text)!["properties"]!["readiness"]!;
        var ofSchema = section["properties"]!["accepted"]!["propertyNames"]!["enum"]!.AsArray().GetValues<string>();

        Assert.Equal(ReadinessChecks.Titles.Select(check => check.Id), ofSchema);
    }

    [Fact]
    public void The_documented_default_of_each_threshold_is_the_one_that_the_checks_use()
    {
        var keys = TopologyKeys.Root["readiness"];
        var thresholds = keys.Keys.Where(key => key.Default is [>= '0' and <= '9', ..])
            .Select(key => $"{key.Name}: {key.Default}").ToList();

        var topology = TopologyReader.Parse(
            Path, $"{TopologySamples.SingleServer}readiness: {{ {string.Join(", ", thresholds)} }}").Require();

        Assert.Equal(new CheckThresholds().FailOnWarning, keys["failOnWarning"].Default!.Split(", "));
        Assert.Equal(11, thresholds.Count);
        Assert.Equal(new CheckThresholds(), CheckThresholds.Of(topology));
    }

    // A check that is not registered would never run.
    [Fact]
    public void Each_class_of_a_check_is_registered_or_belongs_to_Test_DrNode()
    {
        string[] ofNode = ["NodeLogin", "NodeMachine", "NodePrivileges", "NodeProgramsPresent"];
        var used = new[] { TopologySamples.Whole, TopologySamples.SingleServer }
            .SelectMany(text => ReadinessChecks.Of(TopologyReader.Parse(Path, text).Require()));

        var classes = typeof(ReadinessChecks).Assembly.GetTypes()
            .Where(type => !type.IsAbstract && type.IsAssignableTo(typeof(IReadinessCheck)));

        Assert.Equal(ofNode, classes.Except(used.Select(check => check.GetType())).Select(type => type.Name).Order());
    }
}
