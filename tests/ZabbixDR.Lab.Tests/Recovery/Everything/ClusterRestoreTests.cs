namespace ZabbixDR.Lab.Tests;

/// <summary>
/// All hosts are lost at once. The repository, a configuration archive and the operator's folder are left.
/// </summary>
[Collection(LabTestGroup.Name)]
[Trait("Category", "Extended")]
[Trait(TestMethod.MinutesTrait, "5")]
public sealed class ClusterRestoreTests(LabFixture fixture) : IAsyncLifetime
{
    private readonly string _folder = Directory.CreateTempSubdirectory("zabbixdr-cluster-").FullName;
    private readonly string? _stateHome = Environment.GetEnvironmentVariable("XDG_STATE_HOME");

    private TwoSiteLab Lab => fixture.Lab;

    public async ValueTask InitializeAsync()
    {
        Environment.SetEnvironmentVariable("XDG_STATE_HOME", _folder);
        await Lab.WaitHealthyAsync();
    }

    public async ValueTask DisposeAsync()
    {
        Environment.SetEnvironmentVariable("XDG_STATE_HOME", _stateHome);
        Directory.Delete(_folder, recursive: true);
        await Lab.ResetAsync();
    }

    // With WAL in the backup, Patroni's own crash recovery would end with the backup, and lose all that came after.
    [Theory]
    [InlineData(true, false)]
    [InlineData(false, true)]
    public async Task Everything_comes_back_from_backups_alone_with_every_archived_row(bool hasWalInBackup, bool hasGap)
    {
        var before = await Lab.LeaderAsync();
        foreach (var server in Lab.Plan.WithRole(LabPlan.PostgresRole).Where(_ => hasWalInBackup))
        {
            const string File = "/etc/pgbackrest/pgbackrest.conf";
            await Lab.ExecCheckedAsync(server.Name, "sed", "-i", "s/^process-max=.*/&\\narchive-copy=y/", File);
        }

        Run("Invoke-PgBackRestBackup Full -Topology $t -Confirm:$false; Backup-DrConfiguration -Topology $t");
        Run("Set-PatroniConfiguration -Parameter @{ wal_sender_timeout = '17s' } -Topology $t -Confirm:$false");
        Run("Save-EtcdSnapshot -Topology $t");
        await QueryAsync(before, "CREATE TABLE archived AS SELECT generate_series(1, 1000) n");
        var segment = await QueryAsync(before, "SELECT pg_walfile_name(pg_switch_wal())");
        await UntilAsync(before, $"SELECT last_archived_wal >= '{segment}' FROM pg_stat_archiver", "t");
        var database = await QueryAsync(before, "SELECT system_identifier FROM pg_control_system()");
        var missing = hasGap ? await LoseSegmentBeforeSwitchoverAsync(before) : null;
        await Task.WhenAll(Lab.Plan.Sites.Select(site => Lab.KillAsync(site)));
        foreach (var site in Lab.Plan.Sites)
        {
            await Lab.ReplaceAsync(site);
        }

        const string Restore = "Restore-DrCluster pg-siteB -Topology $t -Confirm:$false";
        if (hasGap)
        {
            var refused = fixture.Session.Run($"param($t) {Restore}", Lab.TopologyFile).SingleError.Exception.Message;
            Assert.Matches($"{missing} is missing.*: Restore-DrCluster .*-StopAtWalGap", refused);
            Run($"{Restore} -StopAtWalGap -WhatIf");
            Assert.Contains(fixture.Session.Shown, text => text.Contains(missing!, StringComparison.Ordinal));
        }

        var runs = Run(hasGap ? $"{Restore} -StopAtWalGap" : Restore).As<DrRun>();

        Assert.Equal(Enumerable.Repeat(DrRunStatus.Succeeded, hasGap ? 1 : 2), runs.Select(run => run.Status));
        await Lab.WaitHealthyAsync();
        Assert.Equal("pg-siteB", await Lab.LeaderAsync());
        Assert.Equal("1000", await QueryAsync("pg-siteB", "SELECT count(*) FROM archived"));
        Assert.Equal(database, await QueryAsync("pg-siteB", "SELECT system_identifier FROM pg_control_system()"));
        Assert.Equal("17s", await QueryAsync("pg-siteB", "SHOW wal_sender_timeout"));
        if (Lab.Plan.Generation.IsReference)
        {
            await Lab.ExecCheckedAsync("pg-siteA", "systemctl", "is-active", "pgbouncer");
            await Lab.ExecCheckedAsync("etcd-1", "sh", "-c", "etcdctl user get patroni | grep patroni-role");
        }

        var next = await QueryAsync("pg-siteB", "SELECT pg_walfile_name(pg_switch_wal())");
        await UntilAsync("pg-siteB", $"SELECT last_archived_wal >= '{next}' FROM pg_stat_archiver", "t");
        Assert.Contains(
            "Authentication Status: true",
            (await Lab.ExecCheckedAsync("etcd-1", "etcdctl", "auth", "status")).Output,
            StringComparison.Ordinal);
    }

    // pgBackRest delivers such a segment, and PostgreSQL takes its first bad record for the end of the WAL.
    [Fact]
    public async Task A_segment_with_changed_bytes_ends_no_rebuild_silently_also_after_its_repair()
    {
        const string Change = """
            file=$(find /mnt/backup/ -name "$1-*"); cp -a "$file" /mnt/backup/whole; echo "$file" >/mnt/backup/name
            as() { runuser -u postgres -- pgbackrest --stanza=zabbix-cluster --no-archive-async "$@"; }
            as archive-get "$1" "/var/tmp/$1"; rm "$file"
            printf changed! | dd of="/var/tmp/$1" bs=1 seek=9000 conv=notrunc
            as archive-push "/var/tmp/$1"; mv "$(find /mnt/backup/ -name "$1-*")" "$file"
            """;
        var primary = await Lab.LeaderAsync();
        Run("Backup-DrConfiguration -Topology $t");
        await QueryAsync(primary, "CREATE TABLE archived AS SELECT generate_series(1, 1000) n");
        var segment = await QueryAsync(primary, "SELECT pg_walfile_name(pg_switch_wal())");
        await UntilAsync(primary, $"SELECT last_archived_wal >= '{segment}' FROM pg_stat_archiver", "t");
        await Lab.ExecCheckedAsync(primary, "sh", "-ec", Change, "sh", segment);
        await Task.WhenAll(Lab.Plan.Sites.Select(site => Lab.KillAsync(site)));
        foreach (var site in Lab.Plan.Sites) await Lab.ReplaceAsync(site);

        using var session = ModuleSession.Open();
        session.Run($"Connect-DrDeployment {Lab.TopologyFile}").Require();
        var error = Type("Restore-DrCluster").SingleError.Exception.Message;
        var advised = System.Text.RegularExpressions.Regex.Match(error, @"Stop-DrRun (\S+); .*? -StopAtWalGap");
        Assert.True(advised.Success, error);
        await Lab.ExecCheckedAsync(primary, "sh", "-ec", "cd /mnt/backup; cp -a whole $(cat name)");
        Assert.Contains(segment, Type($"Resume-DrRun {advised.Groups[1]}").SingleError.Exception.Message);
        Type(advised.Value).Require();

        Assert.Equal("1000", await QueryAsync(await Lab.LeaderAsync(), "SELECT count(*) FROM archived"));

        ScriptRun Type(string command) => session.Run($"$ConfirmPreference = 'None'; {command}");
    }

    // As after a failover during which the repository was away: the old timeline lacks its end.
    private async Task<string> LoseSegmentBeforeSwitchoverAsync(string primary)
    {
        await QueryAsync(primary, "DELETE FROM archived");
        var segment = await QueryAsync(primary, "SELECT pg_walfile_name(pg_switch_wal())");
        await UntilAsync(primary, $"SELECT last_archived_wal >= '{segment}' FROM pg_stat_archiver", "t");
        Run("Invoke-PatroniSwitchover -Topology $t -Confirm:$false");
        var next = await Lab.LeaderAsync();
        await new LabPgBackRest(Lab).ArchiveWalAsync(next);
        await Lab.ExecCheckedAsync(next, "find", "/mnt/backup/", "-name", $"{segment}-*", "-delete");
        return segment;
    }

    private ScriptRun Run(string command) =>
        fixture.Session.Run($"param($t) {command}", Lab.TopologyFile).Require();

    private Task<string> QueryAsync(string server, string query) => Lab.QueryAsync(server, "zabbix", query);

    private async Task UntilAsync(string server, string query, string answer)
    {
        for (var end = DateTimeOffset.UtcNow.AddMinutes(2); await QueryAsync(server, query) != answer;)
        {
            Assert.True(DateTimeOffset.UtcNow < end, query);
            await Task.Delay(300);
        }
    }
}
