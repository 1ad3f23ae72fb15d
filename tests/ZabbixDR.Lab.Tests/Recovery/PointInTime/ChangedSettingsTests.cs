using System.Text.RegularExpressions;

namespace ZabbixDR.Lab.Tests;

/// <summary>A point-in-time recovery without a primary, to a target with other passwords and settings.</summary>
[Collection(LabTestGroup.Name)]
[Trait("Category", "Extended")]
public sealed class ChangedSettingsTests(LabFixture fixture) : PointInTimeGround(fixture)
{
    [Fact]
    public async Task The_services_get_their_current_passwords_and_a_pending_restart_is_named()
    {
        try
        {
            var target = await TargetBeforeChangesAsync();
            await Lab.ExecCheckedAsync(Standby, "systemctl", "stop", "patroni");
            await Lab.ExecCheckedAsync(Leader, "systemctl", "stop", "patroni");

            var stopped = Fixture.Session.Run(
                $"param($t) Restore-PgPointInTime -TargetTime $t -Node {Leader} -Confirm:$false", target);

            var message = stopped.SingleError.Exception.Message;
            Assert.Matches("the role replicator of Patroni .* is not allowed to log in", message);
            Assert.True(Assert.Single(Fixture.Session.Run("Get-DrRun").Require().As<DrRun>()).CanUndo);
            var psql = Regex.Match(message, @"sudo -u .*?read_only=off\S*").Value;
            await Lab.ExecCheckedAsync(Leader, "sh", "-c", $"{psql} -c 'ALTER ROLE replicator LOGIN'");

            var run = Fixture.Session.Run(KilledOperator.Resume).Require();

            await Lab.WaitHealthyAsync();
            await IsBackAsync();
            var warnings = string.Join('\n', run.Warnings);
            Assert.Contains("roles postgres, replicator, zabbix: their passwords", warnings, StringComparison.Ordinal);
            Assert.Matches($"restart of PostgreSQL is pending on .*{Leader}", warnings);
        }
        finally
        {
            await Lab.ResetAsync();
        }
    }

    // The roles have other passwords only at the target, so the configuration files need no change.
    private async Task<DateTimeOffset> TargetBeforeChangesAsync()
    {
        var rotation = await Lab.QueryAsync(Leader, "zabbix", """
            SELECT string_agg(format('ALTER ROLE %I LOGIN PASSWORD %L', rolname, rolpassword), ';') FROM pg_authid
            WHERE rolname IN ('postgres', 'replicator', 'zabbix')
            """);
        await Lab.QueryAsync(Leader, "zabbix", """
            ALTER ROLE postgres PASSWORD 'retired';
            ALTER ROLE replicator NOLOGIN PASSWORD 'retired';
            ALTER ROLE zabbix PASSWORD 'retired'
            """);
        var target = await LoseAsync();
        await Lab.QueryAsync(Leader, "zabbix", rotation);
        var fewer = await Lab.QueryAsync(Leader, "zabbix", "SELECT current_setting('max_connections')::int - 5");
        await Lab.ExecCheckedAsync(Leader, "patronictl", "edit-config", "-p", $"max_connections={fewer}", "--force");
        await new LabPgBackRest(Lab).ArchiveWalAsync(Leader);
        return target;
    }
}
