using ZabbixDR.Engine.Runs.Waits;
using ZabbixDR.Engine.Status;
using ZabbixDR.Engine.Tests.Observation;

namespace ZabbixDR.Engine.Tests.Status;

public sealed class ZabbixLoginAdviceTests
{
    private const string Failed = "[Z3001] connection to database 'zabbix' failed: [0] ";

    [Fact]
    public void A_Zabbix_that_reaches_only_a_standby_has_that_as_its_cause()
    {
        var scenario = ScenarioOf(ErrorOf("database is read-only: reconnecting in 10 seconds"));

        Assert.Contains("database is read-only", scenario.Cause, StringComparison.Ordinal);
        Assert.Contains("PGTARGETSESSIONATTRS=read-write", scenario.Decision, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("pg-siteA", 6432, true)]
    [InlineData("balancer", 5432, true)]
    [InlineData("pg-siteA", 5432, false)]
    [InlineData("pg-siteB", 6432, false)]
    public void PgBouncer_is_restarted_only_if_it_may_call_the_primary_read_only(string host, int port, bool restarts)
    {
        var error = ErrorOf($"{Failed}connection to server at \"lost\", port 6432 failed: No route to host\n"
            + $"connection to server at \"{host}\" (10.0.0.1), port {port} failed: session is read-only");

        Assert.Equal(restarts, ScenarioOf(error).Next == "ssh pg-siteA.example sudo systemctl restart pgbouncer");
        Assert.Contains("restart pgbouncer", ZabbixServerLog.OtherRemedyFor(error, new()), StringComparison.Ordinal);
    }

    [Fact]
    public void Behind_a_pooler_a_new_password_must_be_copied_to_its_auth_file()
    {
        var error = ErrorOf($"{Failed}FATAL:  password authentication failed");

        Assert.Contains("copy rolpassword", ZabbixServerLog.OtherRemedyFor(error, new()), StringComparison.Ordinal);
        Assert.DoesNotContain("PgBouncer", ZabbixServerLog.OtherRemedyFor(error, null), StringComparison.Ordinal);
    }

    private static ServiceError ErrorOf(string record) => ZabbixServerLog.ErrorIn($" 7:20260314:020000.123 {record}")!;

    private static DrScenario ScenarioOf(ServiceError error) => ScenarioRules.Of(
        new SampleDeployment { Stopped = ["zbx-siteB"] }
            .Where(all => all with { Topology = all.Topology with { Pooler = new() } })
            .WithService("zbx-siteB", service => service with { ActiveState = "active", Error = new(error) }));
}
