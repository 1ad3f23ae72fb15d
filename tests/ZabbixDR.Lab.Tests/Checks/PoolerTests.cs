namespace ZabbixDR.Lab.Tests;

/// <summary>Each verdict about a pooler is compared with what the real PgBouncer then does.</summary>
[Collection(LabTestGroup.Name)]
[Trait(TestRun.GenerationTrait, "reference")]
[Trait("Category", "Extended")]
public sealed class PoolerTests(LabFixture fixture) : IAsyncLifetime
{
    private const string Standby = "pg-siteB";
    private const string Restart = "systemctl reset-failed pgbouncer; systemctl restart pgbouncer";
    private const string Password = "$(sed -n s/^DBPassword=//p /etc/zabbix/zabbix_server.conf)";

    private TwoSiteLab Lab => fixture.Lab;

    public async ValueTask InitializeAsync() => await Lab.WaitHealthyAsync();

    public async ValueTask DisposeAsync() => await Lab.ResetAsync();

    [Fact]
    public async Task The_files_of_the_pooler_on_a_standby_are_evaluated_as_PgBouncer_uses_them()
    {
        await OnStandbyAsync($"""
            printf '%s\n' 'auth_type = hba' "auth_hba_file = $PWD/hba.conf" >>pgbouncer.ini
            echo 'host all all 0.0.0.0/0 scram-sha-256' >hba.conf
            chmod 644 hba.conf
            secret=$(runuser -u postgres -- psql -XAtc "SELECT rolpassword FROM pg_authid WHERE rolname = 'zabbix'")
            echo "\"zabbix\" \"$secret\"" >userlist.txt
            {Restart}
            """);
        Assert.Equal("", Faults("Test-DrReadiness zabbix.database-path, service.configuration; Test-DrSurvival A"));
        await LogInAsync(Lab, Standby, "any");

        await LogInAsync(Lab, "pg-siteA", "any", "ALTER ROLE zabbix PASSWORD '$PGPASSWORD'");
        Assert.Matches("^Fail site.A.*differs from rolpassword", Faults("Test-DrSurvival A"));
        await OnStandbyAsync(Restart);
        await Assert.ThrowsAnyAsync<LabException>(() => LogInAsync(Lab, Standby, "any"));

        await OnStandbyAsync("echo pool_size=20 >>pgbouncer.ini");
        Assert.Matches("^Fail .*pool_size belongs to", Faults("Test-DrReadiness service.configuration"));
        await OnStandbyAsync("timeout 9 pgbouncer pgbouncer.ini 2>&1 | grep 'cannot load config'");
    }

    [Fact]
    public async Task A_pool_that_another_client_opened_before_the_promotion_is_named_with_its_cure()
    {
        const string AskForWrites = """
            printf '[Service]\nEnvironment=PGTARGETSESSIONATTRS=read-write\n' \
                >/etc/systemd/system/zabbix-server.service.d/writes.conf
            systemctl daemon-reload
            systemctl restart zabbix-server
            """;
        await Task.WhenAll(
            Lab.ExecCheckedAsync("zbx-siteA", "sh", "-ec", AskForWrites),
            Lab.ExecCheckedAsync("zbx-siteB", "sh", "-ec", AskForWrites));
        await OnStandbyAsync(Restart);
        await LogInAsync(Lab, Standby, "any");
        fixture.Session.Run($"Invoke-PatroniSwitchover {Standby} -Confirm:$false").Require();

        await Wait.UntilAsync("the advice to restart PgBouncer", TimeSpan.FromMinutes(2), OtherAdvice, default);
        Assert.Matches(
            $"still reports the primary as a standby.*On {Standby}, run: systemctl restart pgbouncer",
            Faults("Test-DrReadiness zabbix.database-path"));

        await OnStandbyAsync(Restart);
        await Lab.WaitHealthyAsync();
        Assert.Equal("", Faults("Test-DrReadiness zabbix.database-path"));

        string? OtherAdvice()
        {
            var scenario = Assert.Single(fixture.Session.Run("Get-DrScenario").Require().As<DrScenario>());
            var cure = $"{Lab.Plan.Host(Standby).Address} sudo systemctl restart pgbouncer";
            return $"{scenario.Next}".EndsWith(cure, StringComparison.Ordinal)
                ? null
                : $"{scenario.Cause}: {scenario.Next}";
        }
    }

    /// <summary>Runs a statement as Zabbix through a server's pooler, with a value of target_session_attrs.</summary>
    internal static async Task LogInAsync(TwoSiteLab lab, string server, string target, string sql = "SELECT 1")
    {
        var password = (await lab.ExecCheckedAsync("zbx-siteA", "sh", "-c", $"echo {Password}")).Output;
        var connection = $"host=127.0.0.1 port=6432 user=zabbix connect_timeout=9 target_session_attrs={target}";
        var script = $"read -r PGPASSWORD; export PGPASSWORD; psql -Xw '{connection}' -c \"{sql}\"";
        await lab.ExecCheckedAsync(server, ["sh", "-c", script], null, password);
    }

    private Task<CommandOutcome> OnStandbyAsync(string script) =>
        Lab.ExecCheckedAsync(Standby, "sh", "-ec", $"cd /etc/pgbouncer\n{script}");

    private string Faults(string command)
    {
        var checks = fixture.Session.Run(command).Require().As<DrCheck>();
        Assert.NotEmpty(checks);
        var faults = checks.Where(one => one.Status is CheckStatus.Fail or CheckStatus.Error);
        return string.Join('\n', faults.Select(one => $"{one} {one.Remediation}"));
    }
}
