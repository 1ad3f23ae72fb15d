using System.Text.Json;

namespace ZabbixDR.Lab.Tests;

[Collection(LabTestGroup.Name)]
public sealed class WalArchivingTests(LabFixture fixture) : IAsyncLifetime
{
    private const string Off =
        """
        {"postgresql":{"recovery_conf":null,"create_replica_methods":null,"pgbackrest":null,
        "parameters":{"archive_mode":null,"archive_command":null,"archive_timeout":null}}}
        """;

    private static readonly string[] s_hosts = ["pg-siteA", "pg-siteB"];
    private readonly LabPgBackRest _pgBackRest = new(fixture.Lab);
    private string _configured = "";

    private string File => fixture.Lab.HostPaths.PatroniFile;

    public async ValueTask InitializeAsync()
    {
        _configured = await PatroniAsync("show-config");
        await OnBothAsync($"cp -p {File} /root/before.yml");
    }

    public async ValueTask DisposeAsync()
    {
        await OnBothAsync($"mv /root/before.yml {File}; systemctl reload patroni");
        await EditAsync("--replace", _configured);
    }

    [Fact]
    public async Task Archiving_that_works_gets_its_timeout_and_faulty_methods_are_warnings()
    {
        if (!fixture.Lab.Plan.Generation.IsReference)
        {
            await OnBothAsync("sed -i 's/^bootstrap:/&\\n  method: pgbackrest/; "
                + $"s/^    no_params: true/&\\n    keep_existing_recovery_conf: true/' {File}");
        }

        var run = fixture.Session.Run("Enable-PgWalArchiving -ArchiveTimeout 61s -Confirm:$false").Require();

        var result = Assert.Single(run.As<PgWalArchiving>());
        Assert.Empty(result.PendingRestart);
        Assert.Equal("61s", await fixture.Lab.QueryAsync(result.Leader, "postgres", "SHOW archive_timeout"));
        Assert.Contains(run.Warnings, text => text.Contains("bootstrap.method", StringComparison.Ordinal));
        Assert.Contains(run.Warnings, text => text.Contains("cannot create a replica", StringComparison.Ordinal));
        var checks = fixture.Session.Run("Test-DrReadiness patroni.replica-method").Require().As<DrCheck>();
        Assert.Equal([CheckStatus.Warn, CheckStatus.Warn], checks.Select(check => check.Status));
    }

    [Fact]
    public async Task The_command_of_another_tool_is_replaced_only_with_the_switch()
    {
        await EditAsync("--apply", "postgresql:\n  parameters:\n    archive_command: test -f %p\n");
        await OnBothAsync($"sed -i '/^    archive_command:/d' {File}; systemctl reload patroni");
        var configured = await PatroniAsync("show-config");

        var refusal = fixture.Session.Run("Enable-PgWalArchiving -Confirm:$false").SingleError;

        Assert.StartsWith("OtherArchiverInUse,", refusal.FullyQualifiedErrorId, StringComparison.Ordinal);
        Assert.Contains("test -f %p", $"{refusal}", StringComparison.Ordinal);
        Assert.Equal(configured, await PatroniAsync("show-config"));
        var leader = Enable("-OverwriteArchiveCommand").Leader;
        Assert.Contains("archive-push", await fixture.Lab.QueryAsync(leader, "postgres", "SHOW archive_command"));
    }

    [Fact]
    [Trait("Category", "Extended")]
    public async Task Archiving_that_was_off_is_on_after_one_command_and_a_second_one_changes_nothing()
    {
        await TurnOffAsync();
        await EditAsync("--apply", "postgresql:\n  parameters:\n    archive_command: wal-g wal-push %p\n");
        var configured = await PatroniAsync("show-config");
        var earlier = fixture.Session.Shown.Count;
        fixture.Session.Run("Enable-PgWalArchiving -Restart -WhatIf").Require();
        var shown = string.Join('\n', fixture.Session.Shown.Skip(earlier));
        Assert.Contains("postgresql.parameters.archive_mode: (not set) → on", shown, StringComparison.Ordinal);
        Assert.Equal(configured, await PatroniAsync("show-config"));

        var result = Enable("-Restart");

        await RequireOnAsync(result);
        Assert.Equal(s_hosts.Order(), result.Restarted.Order());
        Assert.Empty(result.PendingRestart);
        Assert.Empty(Enable("-Restart").Changes);
    }

    [Fact]
    [Trait("Category", "Extended")]
    public async Task After_a_switchover_the_old_leader_restarts_and_pgBackRest_can_create_a_replica()
    {
        await TurnOffAsync();
        foreach (var host in s_hosts)
        {
            // The replica method then comes from the dynamic configuration.
            const string Remove = "sed -i '/^  create_replica_methods:/d; /^  pgbackrest:/,/^    no_params:/d' ";
            await fixture.Lab.ExecCheckedAsync(host, "sh", "-c", $"cp -p {File} /root/kept.yml; {Remove} {File}");
        }

        try
        {
            await PatroniAsync("reload", "zabbix-cluster", "--force");
            var old = await fixture.Lab.LeaderAsync();
            Assert.Equal(s_hosts.Order(), Enable("").PendingRestart.Order());
            var result = Enable("-Switchover");
            await RequireOnAsync(result);
            Assert.NotEqual(old, result.Leader);

            await fixture.Lab.WaitHealthyAsync();
            var since = (await fixture.Lab.ExecCheckedAsync(old, "date", "+%s")).Output.Trim();
            await PatroniAsync("reinit", "zabbix-cluster", old, "--force", "--wait");
            await fixture.Lab.WaitHealthyAsync();
            var log = await fixture.Lab.ExecCheckedAsync(
                old, "journalctl", "-u", "patroni", "--since", $"@{since}", "-o", "cat");
            Assert.Contains("replica has been created using pgbackrest", log.Output, StringComparison.Ordinal);
        }
        finally
        {
            await Task.WhenAll(s_hosts.Select(host =>
                fixture.Lab.ExecCheckedAsync(host, "mv", "/root/kept.yml", File)));
            await PatroniAsync("reload", "zabbix-cluster", "--force");
        }
    }

    [Theory]
    [Trait("Category", "Extended")]
    [InlineData("restore_command: pgbackrest --stanza=zabbix-cluster archive-get %f %p")]
    [InlineData("recovery_target_timeline: latest")]
    public async Task The_standby_gets_the_limited_restore_command_beside_a_recovery_parameter(string parameter)
    {
        await EditAsync("--apply", $"postgresql:\n  parameters:\n    {parameter}\n");

        var standby = s_hosts.Except([Enable("").Leader]).Single();

        var command = await fixture.Lab.QueryAsync(standby, "postgres", "SHOW restore_command");
        Assert.Contains("timeout --foreground", command, StringComparison.Ordinal);
        Assert.Empty(Enable("").Changes);
    }

    // Many guides put these settings into the file.
    [Theory]
    [Trait("Category", "Extended")]
    [InlineData("s/^    shared_buffers:/    archive_timeout: 0\\n&/", "postgresql.parameters.archive_timeout: 0")]
    [InlineData("$ a postgresql: [", "is not valid YAML")]
    public async Task Settings_in_patroni_yml_that_prevent_archiving_are_named_and_nothing_is_changed(
        string edit, string expected)
    {
        // The leader's own file must stay right: patronictl reads it here.
        var replica = (await fixture.Lab.LeaderAsync()) == s_hosts[0] ? s_hosts[1] : s_hosts[0];
        var configured = await PatroniAsync("show-config");
        await fixture.Lab.ExecCheckedAsync(replica, "sh", "-c", $"cp -p {File} /root/kept.yml; sed -i '{edit}' {File}");
        try
        {
            await RequireRefusedAsync(replica, expected, configured);
        }
        finally
        {
            await fixture.Lab.ExecCheckedAsync(replica, "mv", "/root/kept.yml", File);
        }
    }

    [Fact]
    public async Task A_conflicting_ALTER_SYSTEM_is_named_and_nothing_is_changed()
    {
        var (leader, configured) = (await fixture.Lab.LeaderAsync(), await PatroniAsync("show-config"));
        await fixture.Lab.QueryAsync(leader, "postgres", "ALTER SYSTEM SET archive_command = '/bin/true'");
        try
        {
            await RequireRefusedAsync(leader, "ALTER SYSTEM has set archive_command: /bin/true", configured);
        }
        finally
        {
            await fixture.Lab.QueryAsync(leader, "postgres", "ALTER SYSTEM RESET archive_command");
            await fixture.Lab.QueryAsync(leader, "postgres", "SELECT pg_reload_conf()");
        }
    }

    private PgWalArchiving Enable(string arguments) => Assert.Single(
        fixture.Session.Run($"Enable-PgWalArchiving {arguments} -Confirm:$false").Require().As<PgWalArchiving>());

    private async Task RequireRefusedAsync(string node, string expected, string configured)
    {
        var error = fixture.Session.Run("Enable-PgWalArchiving -ArchiveTimeout 61s -Confirm:$false").SingleError;

        Assert.StartsWith("ArchivingUnprepared,", error.FullyQualifiedErrorId, StringComparison.Ordinal);
        Assert.Contains(expected, error.Exception.Message, StringComparison.Ordinal);
        Assert.Contains(node, error.Exception.Message, StringComparison.Ordinal);
        Assert.Equal(configured, await PatroniAsync("show-config"));
    }

    // Independent of the module: psql, patronictl, pgBackRest.
    private async Task RequireOnAsync(PgWalArchiving result)
    {
        foreach (var host in s_hosts)
        {
            var command = await fixture.Lab.QueryAsync(host, "postgres", "SHOW archive_command");
            Assert.Equal("pgbackrest --stanza=zabbix-cluster archive-push \"%p\"", command);
            Assert.Equal("on", await fixture.Lab.QueryAsync(host, "postgres", "SHOW archive_mode"));
            Assert.Equal("1min", await fixture.Lab.QueryAsync(host, "postgres", "SHOW archive_timeout"));
        }

        string[] options = ["--stanza=zabbix-cluster", "--output=json", "--log-level-console=off", "info"];
        using var info = JsonDocument.Parse((await _pgBackRest.RunAsync(result.Leader, options)).Output);
        var last = info.RootElement[0].GetProperty("archive").EnumerateArray()
            .Max(part => part.GetProperty("max").GetString());
        Assert.True(string.CompareOrdinal(last, result.ArchivedWal) >= 0, $"{last} is before {result.ArchivedWal}");
    }

    private async Task TurnOffAsync()
    {
        var leader = await fixture.Lab.LeaderAsync();
        await OnBothAsync("sed -i '/^    archive_/d; /^  recovery_conf:/d; /^    restore_command:/d' "
            + $"{File}; systemctl reload patroni");
        await EditAsync("--apply", Off);

        // A restart before the members have read the DCS would start the old settings again.
        await Task.Delay(TimeSpan.FromSeconds(8));
        foreach (var host in s_hosts.OrderBy(host => host == leader))
        {
            await PatroniAsync("restart", "zabbix-cluster", host, "--force");
            await fixture.Lab.WaitHealthyAsync();
        }

        Assert.Equal("off", await fixture.Lab.QueryAsync(leader, "postgres", "SHOW archive_mode"));
    }

    private Task<CommandOutcome[]> OnBothAsync(string script) =>
        Task.WhenAll(s_hosts.Select(host => fixture.Lab.ExecCheckedAsync(host, "sh", "-ec", script)));

    private Task<CommandOutcome> EditAsync(string how, string text) => fixture.Lab.ExecCheckedAsync(
        s_hosts[0], "sh", "-c", $"printf %s \"$0\" | patronictl edit-config -q --force {how} -", text);

    private async Task<string> PatroniAsync(params string[] arguments)
    {
        string[] command = ["patronictl", .. arguments];
        var leader = await fixture.Lab.LeaderAsync();
        return (await fixture.Lab.ExecCheckedAsync(leader, command, TimeSpan.FromMinutes(2))).Output;
    }
}
