using ZabbixDR.Engine.Checks;
using ZabbixDR.Engine.Checks.Trials;
using ZabbixDR.Engine.Observation;
using ZabbixDR.Engine.Postgres;
using ZabbixDR.Engine.Status;
using ZabbixDR.Engine.Tests.Observation;
using static ZabbixDR.Engine.Tests.Observation.SampleDeployment;

namespace ZabbixDR.Engine.Tests.Status;

public sealed class ReadinessEvidenceTests
{
    private static readonly SampleDeployment s_healthy = new() { Third = "C" };

    // "a>b" is a connection that fails, and "a=b" one that works.
    [Theory]
    [InlineData("ZabbixLogin", "zbx-siteA>pg-siteB zbx-siteB>pg-siteB", "pg-siteA, site A")]
    [InlineData("ZabbixLogin", "zbx-siteA>pg-siteB", "")]
    [InlineData("ZabbixLogin", "zbx-siteB>", "site A, zbx-siteA")]
    [InlineData("FollowPrimary", "zbx-siteA> zbx-siteB>", "pg-siteA, site A")]
    [InlineData("Promotion", "pg-siteB>", "pg-siteA, site A")]
    [InlineData("Promotion", "pg-siteA>", "")]
    [InlineData("EtcdLogin", "pg-siteB=etcd-1 pg-siteB>etcd-2 pg-siteB>etcd-3", "site A")]
    [InlineData("EtcdLogin", "pg-siteA=etcd-1 pg-siteA>etcd-2 pg-siteA>etcd-3", "etcd-1")]
    [InlineData("EtcdLogin", "pg-siteB=etcd-1 pg-siteB>etcd-2 pg-siteB=etcd-3", "")]
    [InlineData("EtcdPeer", "etcd-2>etcd-3 etcd-3>etcd-2", "etcd-1, site A")]
    [InlineData("Replication", "pg-siteA>pg-siteB", "")]
    public void A_failed_check_fails_exactly_the_losses_that_depend_on_it(string kind, string trials, string losses) =>
        Assert.Equal(losses, Failing(s_healthy, kind, trials));

    [Theory]
    [InlineData("etcd-3", CheckStatus.Error)]
    [InlineData("etcd-2 etcd-3", CheckStatus.Pass)]
    public void The_loss_of_a_load_balancer_passes_only_if_another_one_is_left(string hosts, CheckStatus status)
    {
        var running = hosts.Split(' ')
            .Select(host => Verdict.Pass(host, "", "") with { Verifies = new(CapabilityKind.LoadBalancing) });

        var losses = PredictSurvival.Of(s_healthy, new([.. running]));

        Assert.Equal(status, losses.Single(one => one.Lost == "etcd-3").Status);
    }

    [Fact]
    public void Failsafe_mode_needs_the_request_to_the_other_Patroni()
    {
        var fragile = s_healthy.Without("etcd-3") with { Config = """ "failsafe_mode": true """ };

        Assert.Contains("etcd-2", Failing(fragile, "PatroniRequest", $"{A}>{B}"), StringComparison.Ordinal);
        Assert.DoesNotContain("etcd-2", Failing(fragile, "PatroniRequest", $"{B}>{A}"), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(A, B, "")]
    [InlineData(B, A, "zbx-siteA")]
    public void Without_a_search_for_the_primary_Zabbix_takes_the_first_living_host(
        string first, string second, string losses)
    {
        DatabaseAddress[] hosts = [new(first, 5432), new(second, 5432)];
        var state = s_healthy.Where(all => all with { Zabbix = [.. all.Zabbix.Select(WithList)] });

        Assert.Equal(losses, Failing(state, "SkipStandbys", "zbx-siteA> zbx-siteB>"));

        ZabbixReading WithList(ZabbixReading one) =>
            one with { Settings = new(one.Settings.Value! with { Databases = hosts }) };
    }

    [Fact]
    public void A_password_that_the_primary_rejects_counts_for_the_standby_that_was_not_tried()
    {
        var trial = new LoginTrial("the login", "Correct it.")
        {
            Result = LoginResult.OfError("FATAL:  password authentication failed for user \"zabbix\""),
            Verifies = new(CapabilityKind.ZabbixLogin, A),
        };
        var results = new ZabbixLogins([new(false, trial)], [], []).Evaluate("zbx-siteB");

        var survival = PredictSurvival.Of(s_healthy, new([.. results])).Single(one => one.Lost == "site A");

        Assert.Equal(CheckStatus.Fail, survival.Status);
    }

    [Theory]
    [InlineData("zbx-siteA= zbx-siteB=", "")]
    [InlineData("zbx-siteA> zbx-siteB>", "pg-siteA, site A, zbx-siteA")]
    public void An_address_outside_the_topology_is_a_route_only_if_the_login_there_works(string trials, string losses)
    {
        var state = s_healthy.Where(all => all with { Zabbix = [.. all.Zabbix.Select(WithAddress)] });

        Assert.Equal(losses, Failing(state, "ZabbixLogin", trials));

        static ZabbixReading WithAddress(ZabbixReading one) =>
            one with { Settings = new(one.Settings.Value! with { Databases = [new("192.0.2.9", 5432)] }) };
    }

    [Fact]
    public void No_loss_passes_if_a_check_gave_no_answer() => Assert.All(
        PredictSurvival.Of(s_healthy, new([Verdict.Unknown(null, "no answer within 1 m", "Wait.")])),
        one => Assert.Equal(CheckStatus.Error, one.Status));

    [Fact]
    public void An_error_on_a_survivor_leaves_the_loss_unknown_until_it_is_accepted()
    {
        var error = Unexamined.ByDesign("zbx-siteB", "its password is in a vault") with { Id = "zabbix.database-path" };
        var settings = new ReadinessSettings { Accepted = [new(error.Id, error.Status, "tried", Now.AddDays(1))] };
        var accepting = s_healthy.Where(all => all with { Topology = all.Topology with { Readiness = settings } });

        Assert.True(IsUnknown(s_healthy, error, "site A"));
        Assert.False(IsUnknown(s_healthy, error, "site B"));
        Assert.False(IsUnknown(accepting, error, "site A"));
    }

    [Fact]
    public void An_error_about_what_is_down_or_lost_leaves_no_doubt()
    {
        var trial = new LoginTrial("the login", "") { Down = "why", Verifies = new(CapabilityKind.ZabbixLogin, B) };
        var unread = (trial with { IsUnread = true }).Evaluate("zbx-siteA");

        Assert.False(IsUnknown(s_healthy.Without("etcd-3"), Verdict.Unknown("etcd-3", "no answer", ""), A));
        Assert.False(IsUnknown(s_healthy, trial.Evaluate("zbx-siteA"), A));
        Assert.False(IsUnknown(s_healthy, unread, B));
        Assert.True(IsUnknown(s_healthy, unread, A));
    }

    private static bool IsUnknown(DeploymentState state, DrCheck error, string lost) =>
        PredictSurvival.Of(state, new([error])).Single(one => one.Lost == lost).Status == CheckStatus.Error;

    private static string Failing(DeploymentState state, string kind, string trials)
    {
        var losses = PredictSurvival.Of(state, new([.. trials.Split(' ').Select(Result)]));
        var names = losses.Where(one => one.Status == CheckStatus.Fail).Select(one => one.Lost);
        return string.Join(", ", names.Order(StringComparer.Ordinal));

        DrCheck Result(string text)
        {
            var ends = text.Split('>', '=');
            var trial = new LoginTrial("the login", "Correct it.")
            {
                Result = new(text.Contains('=') ? LoginOutcome.Accepted : LoginOutcome.Refused, "the cause"),
                Verifies = new(Enum.Parse<CapabilityKind>(kind), ends[1].Length > 0 ? ends[1] : null),
            };
            return trial.Evaluate(ends[0]);
        }
    }
}
