using ZabbixDR.Engine.Checks.Readiness;
using ZabbixDR.Engine.Checks.Trials;
using ZabbixDR.Engine.Observation;
using ZabbixDR.Engine.Tests.Observation;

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

    private static NodeFact<InstalledService> On(string node, string service, string said, string? data = null) =>
        new(node, service, new(new([new("program", 0, said)]) { DataVersion = new(ProgramReading.Parse(data)) }));

    private static List<DrCheck> Evaluate(DeploymentState state, params NodeFact<InstalledService>[] facts) =>
        [.. new ServicePrograms().Evaluate(state, facts, new())];
}
