using ZabbixDR.Engine.Checks;
using ZabbixDR.Engine.Checks.Readiness.Cluster;
using ZabbixDR.Engine.Checks.Readiness.Nodes;
using ZabbixDR.Engine.Nodes.Probes;
using ZabbixDR.Engine.Postgres;
using ZabbixDR.Engine.Tests.Observation;
using static ZabbixDR.Engine.Tests.Observation.SampleDeployment;
using static ZabbixDR.Engine.Tests.Observation.SampleDiagnosis;

namespace ZabbixDR.Engine.Tests.Checks.Readiness;

public sealed class ServerResourceChecksTests
{
    private static readonly SampleDeployment s_healthy = new();

    [Theory]
    [InlineData(400, 500, CheckStatus.Pass)]
    [InlineData(8, 500, CheckStatus.Fail)]
    [InlineData(400, 3, CheckStatus.Fail)]
    public void A_file_system_needs_bytes_and_inodes(int free, int inodes, CheckStatus expected)
    {
        var result = new NodeDiskSpace().Evaluate(s_healthy.Nodes[3], [WalDisk(free * MiB, inodes)], new());

        Assert.Equal(expected, result.Status);
        Assert.Equal(expected == CheckStatus.Fail, $"{result.Remediation}".Contains("Never delete files in pg_wal"));
    }

    [Theory]
    [InlineData("old", false, 1, false, CheckStatus.Warn)]
    [InlineData("old", false, 1, true, CheckStatus.Pass)]
    [InlineData("old", true, 560, true, CheckStatus.Warn)]
    [InlineData("pg_siteb", false, 32, false, CheckStatus.Pass)]
    [InlineData("pg_siteb", false, 560, false, CheckStatus.Warn)]
    public void A_slot_that_can_fill_the_disk_is_a_warning(
        string name, bool isActive, int retained, bool isLimited, CheckStatus expected) =>
        Assert.Equal(expected, OfSlot(new(name, isActive, retained * MiB, isLimited)).Status);

    [Fact]
    public void An_unused_slot_is_named_with_its_size_and_the_time_that_is_left()
    {
        var result = OfSlot(new("old", IsActive: false, 560 * MiB, IsLimited: false));

        Assert.Matches("inactive replication slot old retains 560 M.* full in about 2 h", result.Finding);
        Assert.Contains("max_slot_wal_keep_size", result.Remediation, StringComparison.Ordinal);
    }

    [Fact]
    public void A_checksum_failure_names_the_table_and_the_way_out_and_a_silent_server_is_an_error()
    {
        var state = s_healthy.WhereFacts(A, facts => facts with { ChecksumFailures = 1, LastChecksumFailure = Now })
            .WithServer(A, server => server with { DamagedRelations = ["table zbx.history_uint"] });
        var check = new ChecksumFailures();

        var results = check.Evaluate(state, state, new()).ToList();

        Assert.Equal([CheckStatus.Fail, CheckStatus.Pass], results.Select(result => result.Status));
        Assert.Contains("table zbx.history_uint", results[0].Finding, StringComparison.Ordinal);
        Assert.Contains("Invoke-PatroniSwitchover pg-siteB", results[0].Remediation, StringComparison.Ordinal);
        Assert.Equal(CheckStatus.Error, check.Evaluate(state, s_healthy.Without(B), new()).Last().Status);
    }

    private static DrCheck OfSlot(ReplicationSlot slot)
    {
        var state = s_healthy.WhereFacts(A, facts => facts with { Slots = [slot], SegmentSize = 16 * MiB });
        var growth = new SlotGrowth(
            new Dictionary<string, DiskSpace> { [A] = WalDisk(160 * MiB) }, new(Now.AddDays(-1), Now.AddHours(-1), 5));
        return new ReplicationSlots().Evaluate(state, growth, new CheckThresholds()).First();
    }
}
