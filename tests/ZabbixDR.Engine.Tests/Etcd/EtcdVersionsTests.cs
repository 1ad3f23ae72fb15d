using Authpb;
using Google.Protobuf;
using ZabbixDR.Engine.Checks.Readiness.Etcd;
using ZabbixDR.Engine.Etcd;

namespace ZabbixDR.Engine.Tests.Etcd;

/// <summary>What differs between the versions of etcd.</summary>
public sealed class EtcdVersionsTests
{
    [Theory]
    [InlineData("3.4.23", "3.0.2", EtcdVersions.UpgradeEtcd)]
    [InlineData("3.4.42", "4.1.0", EtcdVersions.UpgradePatroni + EtcdVersions.UpgradeEtcd)]
    [InlineData("3.5.24", "4.0.7", EtcdVersions.UpgradeEtcd)]
    [InlineData("3.5.25", "4.0.7", "")]
    [InlineData("3.5.28", "4.0.7", EtcdVersions.UpgradePatroni)]
    [InlineData("3.6.5", "4.1.1", EtcdVersions.UpgradeEtcd)]
    [InlineData("3.6.8", "4.0.7", "")]
    [InlineData("3.7.1", "4.0.7", EtcdVersions.UpgradePatroni)]
    [InlineData("3.7.1", "4.0.8", "")]
    [InlineData("3.7.1", "4.1.1", "")]
    public void Readiness_warns_of_versions_that_put_a_repair_at_risk(string etcd, string patroni, string remedies)
    {
        var warnings = EtcdVersionsFit.Evaluate([etcd], [patroni]).Where(check => check.Status == CheckStatus.Warn);

        Assert.Equal(remedies, string.Concat(warnings.Select(check => check.Remediation)));
    }

    [Theory]
    [InlineData("custom", "4.1.1")]
    [InlineData("3.6.9", "custom")]
    public void A_version_that_cannot_be_read_does_not_count_as_fixed(string etcd, string patroni) =>
        Assert.Equal(CheckStatus.Error, Assert.Single(EtcdVersionsFit.Evaluate([etcd], [patroni])).Status);

    [Fact]
    public void A_version_that_cannot_be_read_does_not_count_as_ready_for_the_upgrade() =>
        Assert.Equal(CheckStatus.Error, EtcdUpgrade.Evaluate(["3.5.30", "custom"]).Status);

    [Fact]
    public void The_permission_that_etcd_reports_for_root_since_3_6_is_no_change()
    {
        Permission[] all = [new() { PermType = Permission.Types.Type.Readwrite, RangeEnd = ByteString.CopyFrom(0) }];

        Assert.Equal(EtcdGrants.OfRole("root", []), EtcdGrants.OfRole("root", all));
        Assert.Equal("role admin: readwrite [, )", EtcdGrants.OfRole("admin", all));
    }
}
