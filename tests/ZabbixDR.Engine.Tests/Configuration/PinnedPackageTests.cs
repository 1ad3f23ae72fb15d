using ZabbixDR.Engine.Configuration.Packages;

namespace ZabbixDR.Engine.Tests.Configuration;

public sealed class PinnedPackageTests
{
    [Theory]
    [InlineData("timescaledb-2-postgresql-16", "2.17.2~debian12", "2.17.2")]
    [InlineData("timescaledb-2-loader-postgresql-16", "2.17.2~debian12", "2.17.2")]
    [InlineData("postgresql-17-timescaledb", "2.19.3+dfsg-1", "2.19.3")]
    [InlineData("timescaledb_16", "2.17.2-1PGDG.rhel9", "2.17.2")]
    [InlineData("timescaledb-tools", "0.16.0~debian12", null)]
    public void TimescaleDB_is_pinned_to_its_exact_version(string name, string version, string? pinned) =>
        Assert.Equal(pinned, new Package(name, version, IsRpm: false).Major);
}
