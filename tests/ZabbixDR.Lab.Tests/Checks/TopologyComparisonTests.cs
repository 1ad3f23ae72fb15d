namespace ZabbixDR.Lab.Tests;

[Collection(LabTestGroup.Name)]
public sealed class TopologyComparisonTests(LabFixture fixture)
{
    [Fact]
    public async Task The_labs_own_file_is_true_of_it_and_what_was_found_is_what_the_hosts_say()
    {
        var checks = Compare(fixture.Lab.TopologyFile);

        Assert.All(checks, check => Assert.True(check.Status == CheckStatus.Pass, $"{check}"));
        var version = await fixture.Lab.ExecCheckedAsync(
            "pg-siteB", "cat", fixture.Lab.HostPaths.PostgresData + "/PG_VERSION");
        Assert.Equal(version.Output.Trim(), One(checks, "postgres.version", "pg-siteB").Actual);
        var stanza = await fixture.Lab.ExecCheckedAsync(
            "pg-siteA", "runuser", "-u", "postgres", "--", "sh", "-c",
            "pgbackrest info --output=json | sed 's/.*\"name\":\"\\([^\"]*\\)\".*/\\1/'");
        Assert.Equal(stanza.Output.Trim(), One(checks, "pgbackrest.stanza", "pg-siteA").Actual);
        Assert.Equal(3, checks.Count(check => check.Id == "etcd.members"));
        Assert.Equal(2, checks.Count(check => check.Id == "patroni.members"));
    }

    [Fact]
    public void A_wrong_value_in_the_file_is_reported_with_its_key_and_both_values()
    {
        var text = File.ReadAllText(fixture.Lab.TopologyFile)
            .Replace("scope: zabbix-cluster", "scope: other-cluster", StringComparison.Ordinal)
            .Replace("stanza: zabbix-cluster", "stanza: other-stanza", StringComparison.Ordinal)
            .Replace("  rest:", "  configFile: /etc/patroni/other.yml\n  rest:", StringComparison.Ordinal)
            .Replace("full: 2", "full: 3", StringComparison.Ordinal)
            .Replace("  etcd-2:", "  etcd-two:", StringComparison.Ordinal);

        var checks = Compare(Beside(text));

        AssertFails(One(checks, "patroni.scope", "pg-siteA"), "other-cluster", "zabbix-cluster");
        AssertFails(One(checks, "pgbackrest.stanza", "pg-siteB"), "other-stanza", "zabbix-cluster");
        AssertFails(
            One(checks, "patroni.configFile", "pg-siteA"), "/etc/patroni/other.yml", fixture.Lab.HostPaths.PatroniFile);
        AssertFails(One(checks, "pgbackrest.retention.full", "pg-siteA"), "3", "2");
        // As in readiness, a member of etcd is known by its address.
        Assert.Equal(CheckStatus.Pass, One(checks, "etcd.members", "etcd-two").Status);
        // Patroni's members cannot be told: the cluster there is another's.
        Assert.Equal(CheckStatus.Error, One(checks, "patroni.members", null).Status);
        Assert.Equal(CheckStatus.Pass, One(checks, "node.roles", "zbx-siteA").Status);
    }

    [Fact]
    [Trait("Category", "Extended")]
    public async Task A_service_that_is_down_and_a_file_that_is_gone_are_reported_of_their_node_alone()
    {
        // Some packages bring an example as the second one.
        const string Files = "/etc/pgbackrest/pgbackrest.conf /etc/pgbackrest.conf";
        await fixture.Lab.ExecCheckedAsync("zbx-siteB", "systemctl", "stop", "zabbix-server");
        await fixture.Lab.ExecCheckedAsync(
            "pg-siteB", "sh", "-c", $"for file in {Files}; do [ ! -e $file ] || mv $file $file.away; done");
        try
        {
            var wrong = Compare(fixture.Lab.TopologyFile).Where(check => check.Status != CheckStatus.Pass).ToList();

            AssertFails(
                One(wrong, "node.roles", "zbx-siteB"),
                "zabbix-server.service active",
                "zabbix-server.service inactive");
            AssertFails(
                One(wrong, "pgbackrest.configFile", "pg-siteB"),
                Files.Replace(" ", " or ", StringComparison.Ordinal),
                "absent");
            Assert.True(wrong.Count == 2, string.Join('\n', wrong));
        }
        finally
        {
            await fixture.Lab.ExecCheckedAsync(
                "pg-siteB", "sh", "-c", $"for file in {Files}; do [ ! -e $file.away ] || mv $file.away $file; done");
            await fixture.Lab.ExecCheckedAsync("zbx-siteB", "systemctl", "start", "zabbix-server");
            await fixture.Lab.WaitHealthyAsync();
        }
    }

    [Fact]
    public async Task A_node_that_cannot_be_reached_is_one_error_and_hides_nothing_else()
    {
        var topology = fixture.TopologyWith("user: zabbixdr", "user: zabbixdr\n  connectTimeout: 3");
        await fixture.Lab.HangAsync("pg-siteB");
        try
        {
            var checks = Compare(topology);

            var unknown = Assert.Single(checks, check => check.Status != CheckStatus.Pass);
            Assert.Equal(("node.reachable", "pg-siteB", CheckStatus.Error), (unknown.Id, unknown.Node, unknown.Status));
            Assert.Contains("no answer within 3 s", unknown.Finding, StringComparison.Ordinal);
            Assert.Equal("10.77.2.22", One(checks, "patroni.members", "pg-siteB").Actual);
        }
        finally
        {
            await fixture.Lab.ResumeAsync("pg-siteB");
        }
    }

    [Fact]
    public async Task No_password_of_the_hosts_is_shown()
    {
        var shown = string.Join(
            '\n',
            fixture.Session.Run("Test-DrTopology -Verbose -Debug 4>&1 5>&1 | ForEach-Object { \"$_\" }")
                .Require().Output);

        Assert.Contains("patroni.scope", shown, StringComparison.Ordinal);
        foreach (var secret in await SecretsAsync(fixture.Lab))
        {
            Assert.DoesNotContain(secret, shown, StringComparison.Ordinal);
        }
    }

    internal static async Task<IReadOnlyList<string>> SecretsAsync(TwoSiteLab lab)
    {
        var lines = await lab.ExecCheckedAsync(
            "pg-siteA", "sh", "-c",
            $"sed -nE \"s/.*password: '?([^'}}]*).*/\\\\1/p\" {lab.HostPaths.PatroniFile}; "
                + "sed -n 's/.*cipher-pass=//p' /etc/pgbackrest/pgbackrest.conf");
        var secrets = lines.Output.Split('\n', StringSplitOptions.RemoveEmptyEntries);
        Assert.Equal(5, secrets.Length);
        return secrets;
    }

    private static void AssertFails(DrCheck check, string expected, string actual)
    {
        Assert.Equal((CheckStatus.Fail, expected, actual), (check.Status, check.Expected, check.Actual));
        Assert.NotNull(check.Remediation);
    }

    private static DrCheck One(IEnumerable<DrCheck> checks, string id, string? node) =>
        Assert.Single(checks, check => check.Id == id && check.Node == node);

    private IReadOnlyList<DrCheck> Compare(string topology) =>
        fixture.Session.Run("param($t) Test-DrTopology -Topology $t", topology).Require().As<DrCheck>();

    // The fixture takes one replacement and removes the file in the end.
    private string Beside(string text)
    {
        var file = fixture.TopologyWith("name: lab", "name: lab");
        File.WriteAllText(file, text);
        return file;
    }
}
