using ZabbixDR.Engine.Checks.Readiness.Services;
using ZabbixDR.Engine.Checks.Trials;
using ZabbixDR.Engine.Observation;
using ZabbixDR.Engine.Tests.Observation;
using ZabbixDR.Engine.Zabbix;

namespace ZabbixDR.Engine.Tests.Checks.Trials;

public sealed class ProgramTests
{
    private const string A = SampleDeployment.A;
    private const string B = SampleDeployment.B;

    [Theory]
    [InlineData("2.55.1", null, "Pass Pass")]
    [InlineData("2.56.0", null, "Warn Warn")]
    [InlineData("2.56.0", A, "Fail Fail")]
    [InlineData("2.45", null, "Warn Fail")]
    public void PgBackRest_must_know_PostgreSQL_and_have_the_version_of_its_repository_host(
        string onStandby, string? host, string expected)
    {
        var state = new SampleDeployment().Where(all => all with
        {
            Topology = all.Topology with
            {
                Postgres = all.Topology.Postgres! with { Version = 17 },
                PgBackRest = all.Topology.PgBackRest! with
                {
                    Repository = all.Topology.PgBackRest.Repository with { Host = host },
                },
            },
        });

        var checks = Evaluate(
            state,
            On(A, InstalledService.PgBackRest, "pgBackRest 2.55.1"),
            On(B, InstalledService.PgBackRest, $"pgBackRest {onStandby}"));

        Assert.Equal(expected, string.Join(' ', checks.Select(check => check.Status)));
    }

    [Theory]
    [InlineData("2.59.1", CheckStatus.Fail)]
    [InlineData("2.59.2", CheckStatus.Pass)]
    public void A_pgBackRest_that_knows_only_betas_of_PostgreSQL_19_fails(string version, CheckStatus expected)
    {
        var state = new SampleDeployment().Where(all => all with
        {
            Topology = all.Topology with { Postgres = all.Topology.Postgres! with { Version = 19 } },
        });

        var checks = Evaluate(state, On(A, InstalledService.PgBackRest, $"pgBackRest {version}"));

        Assert.Equal(expected, Assert.Single(checks).Status);
    }

    [Theory]
    [InlineData(InstalledService.Postgres, "postgres (PostgreSQL) 17.6 (Debian 17.6-0+deb13u1)", "17", "Pass")]
    [InlineData(InstalledService.Postgres, "postgres (PostgreSQL) 18.1", "17", "Fail")]
    [InlineData(InstalledService.Postgres, "postgres (PostgreSQL) 19.0", "19", "Pass")]
    [InlineData(InstalledService.Postgres, "postgres (PostgreSQL) 19rc1 (Debian 19~rc1-1)", "19", "Pass")]
    [InlineData(InstalledService.Postgres, "postgres (PostgreSQL) 20.0", "20", "Fail")]
    [InlineData(InstalledService.Zabbix, "zabbix_server (Zabbix) 7.0.22", "7.0", "Pass")]
    [InlineData(InstalledService.Zabbix, "zabbix_server (Zabbix) 7.4.1", "7.0", "Fail")]
    [InlineData(InstalledService.Zabbix, "zabbix_server (Zabbix) 6.0.14", "7.0", "Fail")]
    [InlineData(InstalledService.Zabbix, "zabbix_server (Zabbix) 8.0.1", "8.0", "Pass")]
    [InlineData(InstalledService.Zabbix, "zabbix_server (Zabbix) 8.2.0", "8.2", "Warn")]
    [InlineData(InstalledService.Zabbix, "zabbix_server (Zabbix) 7.0.22", null, "Error")]
    public void A_program_must_have_the_version_of_its_data(string service, string said, string? data, string status)
    {
        var check = Assert.Single(Evaluate(new SampleDeployment(), On(A, service, said, data)));

        Assert.Equal(status, $"{check.Status}");
    }

    [Theory]
    [InlineData("7.0.22", "6.1", "Fail", "stopped halfway.*Correct the error")]
    [InlineData("6.0.14", "6.1", "Fail", "stopped halfway.*Install the new version")]
    [InlineData("8.0.0beta1", "7.5", "Warn", "does not know the tables")]
    public void A_schema_between_two_releases_is_no_version_to_install(
        string release, string schema, string status, string text)
    {
        var check = Assert.Single(
            Evaluate(new SampleDeployment(), On(A, InstalledService.Zabbix, $"z (Zabbix) {release}", schema)));

        Assert.Matches($"^{status} .*{text}", $"{check.Status} {check.Finding} {check.Remediation}");
    }

    [Theory]
    [InlineData("18.4", "2.23.1", "2.23.1", false, "Pass")]
    [InlineData("19.0", null, null, false, "Fail.*PostgreSQL 19.0: it supports up to 18.x")]
    [InlineData("19.0", "2.29.1", "2.29.1", true, "Pass")]
    [InlineData("12.9", null, null, false, "Fail.*13.0 and later.*AllowUnsupportedDBVersions=1")]
    [InlineData("10.8", null, null, true, "Fail.*does not help")]
    [InlineData("17.12", "2.24.0", "2.24.0", false, "Fail.*TimescaleDB 2.24.0: it supports up to 2.23")]
    [InlineData("17.12", "2.9.0", "2.19.3", false, "Fail.*TimescaleDB 2.9.0: it supports 2.13.0 and later")]
    [InlineData("17.12", "2.19.3", "2.29.1", false, "Warn.*after ALTER EXTENSION UPDATE.*2.29.1")]
    public void The_database_must_be_within_the_limits_that_Zabbix_has_recorded(
        string postgres, string? timescale, string? packaged, bool isAllowed, string expected)
    {
        // SELECT dbversion_status FROM config, after a start of Zabbix 7.0.22, without the fields on compression.
        const string Status =
            """[{"database":"PostgreSQL","current_version":"17.12","min_version":"10.9","max_version":"18.x","history"""
            + """_pk":1,"min_supported_version":"13.0","flag":0},{"database":"timescaledb","current_version":"2.29."""
            + """1","min_version":"2.0.1","max_version":"2.23","min_supported_version":"2.13.0","flag":7}]""";
        var extension = timescale is null ? null : new PgExtension("timescaledb", timescale, packaged);

        var check = WithLimits(new(Status, postgres, extension) { AllowsUnsupported = isAllowed });

        Assert.Matches($"^{expected}", $"{check.Status} {check.Finding} {check.Remediation}");
    }

    [Fact]
    public void Without_recorded_limits_the_check_passes_and_says_so()
    {
        var check = WithLimits(new("", "19.0", null));

        Assert.Matches("^Pass .*has not recorded", $"{check.Status} {check.Actual}");
    }

    [Theory]
    [InlineData("3.5.25", CheckStatus.Pass)]
    [InlineData("3.6.6", CheckStatus.Warn)]
    [InlineData("3.4.23", CheckStatus.Fail)]
    [InlineData("3.7.0", CheckStatus.Fail)]
    public void Etcd_may_be_at_most_one_minor_version_ahead_of_the_running_cluster(string next, CheckStatus status)
    {
        var state = new SampleDeployment().Where(all => all with
        {
            Etcd = [.. all.Etcd.Select(one => one with { Endpoint = one.Endpoint with { Version = "3.5.16" } })],
        });

        var check = Assert.Single(Evaluate(state, On("etcd-1", InstalledService.Etcd, $"etcd Version: {next}")));

        Assert.Equal(status, check.Status);
    }

    [Fact]
    public void A_missing_program_is_named()
    {
        var service = new InstalledService([new("postgres", 0, "17.6"), new("/bin/pg_rewind", 127, "not found")]);

        var check = Assert.Single(
            Evaluate(new SampleDeployment(), new NodeFact<InstalledService>(B, "PostgreSQL", new(service))));

        Assert.Equal((CheckStatus.Fail, B), (check.Status, check.Node));
        Assert.Contains("/bin/pg_rewind is missing", check.Finding, StringComparison.Ordinal);
    }

    private static DrCheck WithLimits(DatabaseLimits limits)
    {
        var zabbix = On(A, InstalledService.Zabbix, "zabbix_server (Zabbix) 7.0.22", "7.0").Fact.Value!;
        return Assert.Single(Evaluate(
            new SampleDeployment(),
            new NodeFact<InstalledService>(A, InstalledService.Zabbix, new(zabbix with { Limits = new(limits) }))));
    }

    private static NodeFact<InstalledService> On(string node, string service, string said, string? data = null) =>
        new(node, service, new(new([new("program", 0, said)]) { DataVersion = new(ProgramReading.Parse(data)) }));

    private static List<DrCheck> Evaluate(DeploymentState state, params NodeFact<InstalledService>[] facts) =>
        [.. new ServicePrograms().Evaluate(state, facts, new())];
}
