using ZabbixDR.Engine.Checks;
using ZabbixDR.Engine.Checks.Readiness;
using ZabbixDR.Engine.Observation;
using ZabbixDR.Engine.Tests.Observation;

namespace ZabbixDR.Engine.Tests.Checks.Readiness;

public sealed class ConfigurationProtectionTests
{
    [Theory]
    [InlineData(0, false, CheckStatus.Pass)]
    [InlineData(1, false, CheckStatus.Warn)]
    [InlineData(2, true, CheckStatus.Pass)]
    public void An_older_unencrypted_archive_is_reported_and_is_never_a_failure(
        int unencrypted, bool failOnWarning, CheckStatus expected)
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
        var limits = new CheckThresholds { FailOnWarning = failOnWarning ? [check.Id] : [] };

        var row = Assert.Single(check.Evaluate(state, new(newest, unencrypted), limits));

        Assert.Equal(expected, row.Status);
        Assert.Equal(unencrypted > 0, row.Finding.Contains("private keys", StringComparison.Ordinal));
        Assert.Equal(
            unencrypted > 0, $"{row.Remediation}".Contains("Remove-DrConfigurationBackup", StringComparison.Ordinal));
    }
}
