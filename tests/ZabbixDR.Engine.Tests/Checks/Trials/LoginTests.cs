using ZabbixDR.Engine.Checks.Readiness.Cluster;
using ZabbixDR.Engine.Checks.Readiness.Zabbix;
using ZabbixDR.Engine.Checks.Trials;
using ZabbixDR.Engine.Nodes;
using ZabbixDR.Engine.Patroni.Config;
using ZabbixDR.Engine.Postgres;
using ZabbixDR.Engine.Tests.Observation;

namespace ZabbixDR.Engine.Tests.Checks.Trials;

public sealed class LoginTests
{
    private const string Psql = "psql: error: connection to server at \"10.0.0.2\", port 5432 failed: ";

    [Theory]
    [InlineData(Psql + "FATAL:  password authentication failed for user \"replicator\"\n", "Refused")]
    [InlineData(Psql + "FATAL:  no pg_hba.conf entry for replication connection from host\n", "Refused")]
    [InlineData(Psql + "FATAL:  Passwort-Authentifizierung für Benutzer »postgres« fehlgeschlagen\n", "Refused")]
    [InlineData(Psql + "ВАЖНО:  пользователь \"postgres\" не прошёл проверку подлинности (по паролю)\n", "Refused")]
    [InlineData(Psql + "fe_sendauth: no password supplied\n", "Refused")]
    [InlineData(Psql + "SSL error: certificate verify failed\n", "Refused")]
    [InlineData(Psql + "FATAL:  sorry, too many clients already\n", "Full")]
    [InlineData(Psql + "FATAL:  the database system is starting up\n", "Unreachable")]
    [InlineData(Psql + "Permission denied\n", "Unreachable")]
    [InlineData(Psql + "session is read-only\n", "ReadOnly")]
    [InlineData(Psql + "server is in hot standby mode\n", "ReadOnly")]
    [InlineData(Psql + "timeout expired\n", "Unreachable")]
    [InlineData(Psql + "Connection refused\n\tIs the server running on that host?\n", "Unreachable")]
    public void Only_an_error_that_waiting_cannot_heal_is_a_refusal(string error, string outcome)
    {
        var result = LoginResult.OfError(error);

        Assert.Equal(outcome, $"{result.Outcome}");
        Assert.Equal(error[Psql.Length..].Split('\n')[0].Split("FATAL:  ")[^1], result.Text);
    }

    [Fact]
    public void A_refused_login_fails_with_its_cause_and_what_was_not_tried_is_an_error()
    {
        LoginTrial[] trials =
        [
            Trial("Accepted"), Trial("Refused"), Trial("Unreachable"), Trial("Full") with { IsOptional = true },
            new("the login", "Correct it.") { Down = "b does not answer" },
        ];
        var unread = new Fact<LoginTrial[]>(null, NodeErrors.AnswerUnreadable("b", new FormatException()));

        var checks = new ClusterLogins()
            .Evaluate(new SampleDeployment(), [new("a", "x", new(trials)), new("b", "x", unread)], new())
            .ToList();

        Assert.Equal("Pass Fail Fail Warn Error Error", Statuses(checks));
        Assert.Equal(("a", "the login is refused: the cause"), (checks[1].Node, checks[1].Finding));
        Assert.Equal("b", checks[^1].Node);
    }

    [Theory]
    [InlineData("Accepted", "Accepted", "Accepted", "Pass Pass Pass")]
    [InlineData("Accepted", "Accepted", "Refused", "Pass Pass Fail")]
    [InlineData("Accepted", "Accepted", "Unreachable", "Pass Pass Fail")]
    [InlineData("Accepted", "Refused", "Refused", "Pass Error Error")]
    [InlineData("ReadOnly", "Accepted", "Accepted", "Fail Pass Pass")]
    [InlineData("StalePool", "StalePool", "Accepted", "Fail Fail Pass")]
    [InlineData("Refused", "Refused", "Refused", "Fail Fail Fail")]
    [InlineData("Refused", "Unreachable", "Unreachable", "Fail Error Error")]
    public void Each_server_must_accept_Zabbix_unless_all_admit_only_the_load_balancer(
        string own, string primary, string standby, string expected)
    {
        var logins = new ZabbixLogins(
            [new(false, Trial(own))], [new(false, Trial(primary)), new(false, Trial(standby))], []);

        Assert.Equal(expected, Statuses(logins.Evaluate("zbx")));
    }

    [Theory]
    [InlineData("Accepted", "Pass Pass")]
    [InlineData("ReadOnly", "Fail Fail")]
    public void A_list_may_name_a_standby_but_not_only_standbys(string other, string expected) => Assert.Equal(
        expected,
        Statuses(new ZabbixLogins([new(false, Trial("ReadOnly")), new(false, Trial(other))], [], []).Evaluate("zbx")));

    [Fact]
    public void A_password_in_a_vault_is_no_pass()
    {
        var path = new DatabasePath([], []) { LoginObstacle = "its password is in a vault" };

        var checks = new ZabbixDatabasePath()
            .Evaluate(new SampleDeployment(), [new("zbx", "Zabbix", new(path))], new());

        Assert.Equal(CheckStatus.Error, Assert.Single(checks, check => check.Node == "zbx").Status);
    }

    [Theory]
    [InlineData("/data/", "Accepted")]
    [InlineData("/other", "Refused")]
    public void PgBackRest_needs_the_data_directory_of_the_server(string path, string outcome) => Assert.Equal(
        outcome, $"{ClusterLogins.WithPath(new(LoginOutcome.Accepted, "/data"), "pg1-path", path).Outcome}");

    [Theory]
    [InlineData("0.0.0.0:5432", "localhost")]
    [InlineData("10.0.0.1,127.0.0.1:5432", "localhost")]
    [InlineData("10.0.0.1,10.0.0.2:5432", "10.0.0.1")]
    [InlineData("[fd00::1]:5432", "fd00::1")]
    public void Patroni_connects_to_its_server_at_a_listen_address(string listen, string host) =>
        Assert.Equal(host, Engine.Cluster.PatroniLogins.LocalHost(listen));

    [Theory]
    [InlineData("pw")]
    [InlineData("md5810fbf2fc44bf43f46539bbd74d04c15")]
    [InlineData("SCRAM-SHA-256$4096:MDEyMzQ1Njc4OWFiY2RlZg==$5ZYEbgx2oIM3fZnh8TduMjqml9cWqbXQbEZWmn915Ik="
        + ":6sv9J26dRZ6UzzzrfUNYjbMnEf5W9S+QtAvKkuddjcI=")]
    public async Task The_auth_file_of_the_next_start_must_have_the_password_of_Zabbix(string secret)
    {
        const string Text = "[databases]\nzabbix = port=5432\n[pgbouncer]\nauth_file = /users";
        var file = (await PgBouncerFile.ReadAsync("/p.ini", _ => Task.FromResult<string?>(Text)))!;
        var files = new PoolerFiles(file, $"\"zabbix\" \"{secret}\"\n", null);

        Assert.Null(files.Obstacle("zabbix", "zabbix", "pw"));
        Assert.Equal(
            "/users has a password for zabbix that differs from DBPassword",
            files.Obstacle("zabbix", "zabbix", "other"));
        Assert.Equal("/users has no password for web", files.Obstacle("zabbix", "web", "pw"));
        Assert.Equal("[databases] has no entry for db", files.Obstacle("db", "zabbix", "pw"));
    }

    [Fact]
    public async Task PgBouncer_cannot_use_an_MD5_hash_for_SCRAM()
    {
        const string Text = "[databases]\n* =\n[pgbouncer]\nauth_file = /users\nauth_type = scram-sha-256";
        const string Hashed = "\"zabbix\" \"md5810fbf2fc44bf43f46539bbd74d04c15\"";
        var file = (await PgBouncerFile.ReadAsync("/p.ini", _ => Task.FromResult<string?>(Text)))!;

        Assert.Null(new PoolerFiles(file, "\"zabbix\" \"pw\"", null).Obstacle("zabbix", "zabbix", "pw"));
        Assert.Equal(
            "/users has an MD5 hash for zabbix, which auth_type scram-sha-256 cannot use",
            new PoolerFiles(file, Hashed, null).Obstacle("zabbix", "zabbix", "pw"));
    }

    [Fact]
    public void A_login_that_no_program_on_the_host_can_try_is_an_error()
    {
        var path = new DatabasePath([], []) { LacksClient = true };

        var checks = new ZabbixDatabasePath()
            .Evaluate(new SampleDeployment(), [new("zbx", "Zabbix", new(path))], new());

        Assert.Equal(CheckStatus.Error, Assert.Single(checks, check => check.Node == "zbx").Status);
    }

    [Theory]
    [InlineData("3.0.2", "", "/server.crt", "rest:a")]
    [InlineData("3.1.0", "", null, "rest:a")]
    [InlineData(null, "ctl: {certfile: /ctl.crt, authentication: {username: ctl, password: b}}", "/ctl.crt", "ctl:b")]
    public void Patroni_asks_other_members_with_the_certificate_and_login_of_its_version(
        string? version, string ctl, string? certificate, string login)
    {
        const string Rest =
            "restapi: {certfile: /server.crt, cafile: /ca.crt, authentication: {username: rest, password: a}}\n";
        var settings = PatroniLayers.Of("a", [("/p.yml", Rest + ctl)], []);

        var client = PatroniPeerClient.Of(settings.Text, ProgramReading.Parse(version), "https://b:8008");

        Assert.Equal((certificate, login), (client.CertFile, client.Login?.Reveal()));
        Assert.Equal((certificate is not null, "/ca.crt"), (client.Verifies, client.CaFile));
    }

    private static LoginTrial Trial(string outcome) =>
        new("the login", "Correct it.") { Result = new(Enum.Parse<LoginOutcome>(outcome), "the cause") };

    private static string Statuses(IEnumerable<DrCheck> checks) => string.Join(' ', checks.Select(one => one.Status));
}
