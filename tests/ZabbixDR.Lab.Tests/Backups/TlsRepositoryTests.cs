namespace ZabbixDR.Lab.Tests;

/// <summary>A repository host behind pgBackRest's TLS, which grants each client only its stanza.</summary>
[Collection(LabTestGroup.Name)]
[Trait(TestRun.GenerationTrait, "plain")]
public sealed class TlsRepositoryTests(LabFixture fixture) : IAsyncLifetime
{
    private readonly TlsRepository _repository = new(fixture.Lab);
    private string _topology = "";

    private TwoSiteLab Lab => fixture.Lab;

    public async ValueTask InitializeAsync()
    {
        await Lab.WaitHealthyAsync();
        _topology = await _repository.StartAsync();
    }

    public async ValueTask DisposeAsync() => await Lab.ResetAsync();

    [Fact]
    public async Task Both_directions_are_tried_and_a_merge_breaks_neither()
    {
        var merged = Run("Install-PgBackRestConfiguration -Merge").Require().As<PgBackRestConfiguration>();
        Run("Invoke-PgBackRestBackup Incr").Require();

        Assert.DoesNotContain(merged.SelectMany(one => one.Difference), line => line.Contains("-host"));
        Assert.DoesNotContain(merged.SelectMany(one => one.Difference), line => line.Contains("compress-type"));
        Assert.Empty(Findings("Test-DrReadiness backup.connections, recovery.point-in-time, topology.current"));

        var right = await File.ReadAllTextAsync(_topology);
        await File.WriteAllTextAsync(_topology, right.Replace("port: 5433", "port: 5434"));
        var refusal = Run($"Install-PgBackRestConfiguration {_repository.Host} -Merge").SingleError;
        await File.WriteAllTextAsync(_topology, right);
        Assert.StartsWith("ServerConnectionFailed,", refusal.FullyQualifiedErrorId);

        var standby = await Lab.LeaderAsync() == "pg-siteA" ? "pg-siteB" : "pg-siteA";
        await ShellAsync(standby, $"sed -i '/^tls-server-auth/s/$/-other/' {TlsRepository.Configuration}; "
            + "systemctl disable pgbackrest; systemctl restart pgbackrest");
        Assert.Collection(
            Findings("Test-DrReadiness backup.connections, service.enabled"),
            text => Assert.Matches($"^Fail backup.connections .* to {standby} .*access denied.*tls-server-auth", text),
            text => Assert.StartsWith("Warn service.enabled pgbackrest.service is disabled", text));
        Assert.StartsWith("Fail stanza.connection-failed", Assert.Single(Findings("Debug-DrDeployment Stanza")));
    }

    [Fact]
    [Trait("Category", "Extended")]
    public async Task A_backup_does_not_wait_for_the_server_of_a_lost_site()
    {
        await Lab.KillAsync("B");
        Run("Invoke-DrFailover -To A -Fenced B").Require();

        var backup = Run("Invoke-PgBackRestBackup Diff").Require();

        Assert.Single(backup.As<PgBackRestBackup>());
        Assert.Single(backup.Warnings, text => text.Contains("does not wait for pg-siteB"));
        Assert.DoesNotContain(backup.Warnings, text => text.Contains("unable to check"));
    }

    [Fact]
    [Trait("Category", "Extended")]
    public async Task A_drill_with_a_tablespace_passes_on_a_scratch_node_and_on_a_standby()
    {
        const string Scratch = "zbx-siteB";
        const string Space = "/var/lib/postgresql/space";
        var leader = await Lab.LeaderAsync();
        var files = await ShellAsync(leader, "tar -C / -c etc/pgbackrest etc/ssl/certs/pg_ha | base64 -w 0");
        await ShellAsync(Scratch, $"echo {files.Output} | base64 -d | tar -C / -x");
        var text = await File.ReadAllTextAsync(_topology);
        await File.WriteAllTextAsync(_topology, text.Replace("roles: [zabbix-server]", "roles: [scratch]"));
        foreach (var server in Lab.Plan.WithRole(LabPlan.PostgresRole))
        {
            await ShellAsync(server.Name, $"install -d -o postgres -m 700 {Space}");
        }

        await Lab.QueryAsync(leader, "zabbix", $"CREATE TABLESPACE space LOCATION '{Space}'");
        await Lab.QueryAsync(leader, "zabbix", "CREATE TABLE drill TABLESPACE space AS SELECT generate_series(1, 999)");
        Run("Invoke-PgBackRestBackup Full").Require();
        await Lab.QueryAsync(leader, "zabbix", "DELETE FROM drill WHERE generate_series > 500");
        await new LabPgBackRest(Lab).ArchiveWalAsync(leader);
        await Lab.QueryAsync(leader, "zabbix", "TRUNCATE drill");

        var drills = Run("Invoke-PgRestoreDrill -Latest; Invoke-PgRestoreDrill -Latest -Node pg-siteB").Require()
            .As<PgRestoreDrill>();

        Assert.Equal([Scratch, "pg-siteB"], drills.Select(drill => drill.Node));
        Assert.Empty(Findings("Test-DrReadiness recovery.drill"));
        Assert.Equal("0", await Lab.QueryAsync("pg-siteB", "zabbix", "SELECT count(*) FROM drill"));
        await ShellAsync(Scratch, $"test ! -e {Space}");
    }

    private List<string> Findings(string command) =>
    [
        .. Run(command).Require().As<DrCheck>().Where(check => check.Status != CheckStatus.Pass)
            .Select(check => $"{check.Status} {check.Id} {check.Finding} {check.Remediation}"),
    ];

    private Task<CommandOutcome> ShellAsync(string host, string script) =>
        Lab.ExecCheckedAsync(host, "sh", "-ec", script);

    private ScriptRun Run(string command) => fixture.Session.Run(
        $"param($t) & {{ $PSDefaultParameterValues = @{{ '*:Topology' = $t; '*:Confirm' = $false }}; {command} }}",
        _topology);
}
