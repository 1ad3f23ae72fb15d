using ZabbixDR.Engine.Checks;
using ZabbixDR.Engine.Checks.Readiness.Repository;
using ZabbixDR.Engine.Tests.Observation;

namespace ZabbixDR.Engine.Tests.Checks.Readiness;

public sealed class RepositoryEncryptionTests
{
    [Theory]
    [InlineData(true, null, CheckStatus.Pass)]
    [InlineData(false, null, CheckStatus.Warn)]
    [InlineData(false, true, CheckStatus.Skipped)]
    public void A_repository_without_encryption_is_reported_unless_that_is_allowed(
        bool isEncrypted, bool? isAllowed, CheckStatus expected)
    {
        var healthy = new SampleDeployment().Readings;
        var topology = healthy.Topology with
        {
            PgBackRest = healthy.Topology.PgBackRest! with { AllowUnencrypted = isAllowed },
        };
        var facts = new Dictionary<int, bool> { [1] = isEncrypted };

        var rows = new RepositoryEncryption()
            .Evaluate(new(healthy with { Topology = topology }), facts, new CheckThresholds());

        Assert.Equal(expected, Assert.Single(rows).Status);
    }
}
