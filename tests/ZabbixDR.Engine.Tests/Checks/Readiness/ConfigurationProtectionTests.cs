using ZabbixDR.Engine.Checks;
using ZabbixDR.Engine.Checks.Readiness.Configuration;
using ZabbixDR.Engine.Observation;
using ZabbixDR.Engine.Tests.Observation;

namespace ZabbixDR.Engine.Tests.Checks.Readiness;

public sealed class ConfigurationProtectionTests
{
    [Fact]
    public void A_topology_without_a_key_fails_until_it_declines()
    {
        var (check, healthy) = (new ConfigurationProtection(), new SampleDeployment().Readings);
        var topology = healthy.Topology with { Configuration = new("/archives", null) };
        var declined = topology with { Configuration = topology.Configuration with { AllowUnencrypted = true } };

        var row = Assert.Single(check.Evaluate(new(healthy with { Topology = topology }), null, new CheckThresholds()));

        Assert.Equal(CheckStatus.Fail, row.Status);
        Assert.Null(check.NotApplicable(topology));
        Assert.NotNull(check.NotApplicable(declined));
    }

    [Theory]
    [InlineData(0, CheckStatus.Pass)]
    [InlineData(1, CheckStatus.Warn)]
    public void An_older_unencrypted_archive_is_reported(int unencrypted, CheckStatus expected)
    {
        var (check, healthy) = (new ConfigurationProtection(), new SampleDeployment().Readings);
        var settings = new ConfigurationSettings("/archives", null) { Key = new(SecretSource.Env, "KEY") };
        var state = new DeploymentState(healthy with { Topology = healthy.Topology with { Configuration = settings } });
        var newest = new DrConfigurationBackup
        {
            Path = "/archives/new.tar.gz.enc",
            CreatedAt = default,
            Size = 1,
            Status = DrConfigurationBackupStatus.Complete,
            IsEncrypted = true,
        };

        var row = Assert.Single(check.Evaluate(state, new(newest, unencrypted), new CheckThresholds()));

        Assert.Equal(expected, row.Status);
        Assert.Equal(unencrypted > 0, row.Finding.Contains("private keys", StringComparison.Ordinal));
        Assert.Equal(
            unencrypted > 0, $"{row.Remediation}".Contains("Remove-DrConfigurationBackup", StringComparison.Ordinal));
    }
}
