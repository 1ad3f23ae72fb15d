using ZabbixDR.Engine.Checks.Readiness.Services;
using ZabbixDR.Engine.Checks.Trials;
using ZabbixDR.Engine.Etcd.Config;
using ZabbixDR.Engine.Nodes.Files;
using ZabbixDR.Engine.Nodes.Units;
using ZabbixDR.Engine.Postgres;
using ZabbixDR.Engine.Tests.Observation;

namespace ZabbixDR.Engine.Tests.Checks.Trials;

public sealed class ConfigurationTests
{
    [Theory]
    [InlineData("listen-peer-urls: https://10.0.0.1:2380,https://[::1]:2380", null)]
    [InlineData("quota-backend-bytes: 2147483648\nelection-timeout:", null)]
    [InlineData("listen-client-urls: 10.0.0.1:2379", "listen-client-urls")]
    [InlineData("snapshot-count: many", "snapshot-count")]
    [InlineData("heartbeat-interval: 500", "election-timeout")]
    [InlineData("force-new-cluster: true", "force-new-cluster")]
    public async Task A_setting_that_etcd_refuses_is_named(string text, string? setting)
    {
        var unit = new UnitDefinition("etcd", null, [], new Dictionary<string, string>(), ["etcd", "--config-file=/e"]);
        var startup = await EtcdStartup.OfAsync("a", unit, _ => Task.FromResult<string?>(text));

        Assert.Equal(setting, ConfigurationRules.OfEtcd(startup).SingleOrDefault()?.Split(' ')[0]);
    }

    [Theory]
    [InlineData("; note\n[pgbouncer]\npool_mode = transaction\n%include /users.ini", null)]
    [InlineData("[pgbouncer]\npassword topsecret", "line 2 of /p.ini is not a setting in a section")]
    [InlineData("[pgbouncer]\n%include /gone.ini", "line 2 of /p.ini includes /gone.ini, which cannot be loaded")]
    [InlineData("[pgbouncer]\nlisten_port = 6433", "listen_port in /p.ini is 6433, and pooler.port is 6432")]
    public async Task A_line_that_PgBouncer_refuses_is_named_without_its_text(string text, string? fault)
    {
        var files = new Dictionary<string, string> { ["/p.ini"] = text, ["/users.ini"] = "[users]" };
        var file = await PgBouncerFile.ReadAsync("/p.ini", path => Task.FromResult(files.GetValueOrDefault(path)));

        Assert.Equal(fault, PoolerRules.Faults(new() { ConfigFile = "/p.ini" }, file!).SingleOrDefault());
    }

    [Fact]
    public async Task A_database_of_PgBouncer_may_be_the_fallback_with_a_quoted_password()
    {
        const string Text = "[databases]\n* = host=::1 password='it''s a secret' port = 5433";

        var entry = (await PgBouncerFile.ReadAsync("/p.ini", _ => Task.FromResult<string?>(Text)))!.Database("zabbix")!;

        Assert.Equal(("::1", "it's a secret", "5433"), (entry["host"], entry["password"], entry["port"]));
    }

    [Fact]
    public void The_line_that_a_validator_quotes_is_left_out()
    {
        const string Zabbix = "zabbix_server [812]: invalid entry \"DBPassword topsecret\" (not following "
            + "\"parameter=value\" notation) in config file \"/z.conf\", line 28\n";
        const string PgBackRest = "ERROR: [029]: missing '=' in key/value at line 4: repo1-cipher-pass topsecret\n";

        Assert.Equal(
            ["invalid entry (not following \"parameter=value\" notation) in config file \"/z.conf\", line 28"],
            NextStart.OfZabbixTest(new(1, "Validating configuration file \"/z.conf\"\n", Zabbix)).Faults);
        Assert.Equal("missing '=' in key/value at line 4", NextStart.PgBackRestFault(new(29, "", PgBackRest)));
    }

    [Theory]
    [InlineData("DBPassword")]
    [InlineData("DBPassword: topsecret")]
    public void Of_an_unknown_parameter_only_the_first_word_is_shown(string name)
    {
        var error = $"zabbix_server [812]: unknown parameter \"{name}\" in config file \"/z.conf\", line 28\n";

        Assert.Equal(
            ["unknown parameter \"DBPassword\" in config file \"/z.conf\", line 28"],
            NextStart.OfZabbixTest(new(1, "Validating configuration file \"/z.conf\"\n", error)).Faults);
    }

    // zabbix_server 6.0.14 -c FILE -R validate
    [Theory]
    [InlineData("Cannot perform runtime control command: unknown option \"validate\"", 0)]
    [InlineData("cannot initialize IPC services: Failed to stat the specified path \"/run/zabbix\"", 0)]
    [InlineData("wrong value of \"StartPollers\" in config file \"/z.conf\", line 4", 1)]
    [InlineData("ERROR: \"LogType\" \"file\" parameter requires \"LogFile\" parameter to be set", 1)]
    public void Zabbix_6_0_validates_its_files_before_a_runtime_command(string error, int faults) =>
        Assert.Equal(faults, NextStart.OfZabbixTest(new(1, "", $"zabbix_server [8]: {error}\n")).Faults.Count);

    [Theory]
    [InlineData("700", "postgres", null)]
    [InlineData("2750", "postgres", null)]
    [InlineData("755", "postgres", "has the mode 0755: PostgreSQL starts only with 0700 or 0750")]
    [InlineData("770", "postgres", "has the mode 0770: PostgreSQL starts only with 0700 or 0750")]
    [InlineData("700", "root", "belongs to root, and not to postgres")]
    public void A_data_directory_needs_the_mode_and_the_owner_that_PostgreSQL_checks(
        string mode, string owner, string? fault)
    {
        var folder = new NodeFile(
            "/data", NodeFileKind.Directory, 0, owner, owner, (UnixFileMode)Convert.ToInt32(mode, 8), default);

        Assert.Equal(fault, NextStart.DataDirectoryFault(folder, "postgres"));
    }

    [Fact]
    public void A_configuration_that_cannot_be_validated_is_an_error()
    {
        var start = new NextStart([]) { Unvalidated = "its unit starts it through another program" };

        var checks = new ServiceConfiguration().Evaluate(new SampleDeployment(), [new("a", "x", new(start))], new());

        Assert.Equal(CheckStatus.Error, Assert.Single(checks).Status);
    }

    [Theory]
    [InlineData("loaded", "enabled", CheckStatus.Pass)]
    [InlineData("loaded", "generated", CheckStatus.Pass)]
    [InlineData("loaded", "disabled", CheckStatus.Warn)]
    [InlineData("loaded", "linked", CheckStatus.Warn)]
    [InlineData("masked", "masked", CheckStatus.Fail)]
    [InlineData("loaded", "enabled", CheckStatus.Pass, "always")]
    [InlineData("loaded", "enabled", CheckStatus.Warn, "on-failure")]
    public void A_unit_must_start_after_a_reboot(string load, string file, CheckStatus status, string? restart = null)
    {
        UnitEnablement[] units = [new("zabbix-server.service", load, file) { HaRestart = restart }];

        var checks = new ServiceUnits().Evaluate(new SampleDeployment(), [new("a", "x", new(units))], new());

        Assert.Equal(status, Assert.Single(checks).Status);
    }
}
