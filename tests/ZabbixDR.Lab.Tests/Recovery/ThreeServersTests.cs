namespace ZabbixDR.Lab.Tests;

/// <summary>A deployment of three PostgreSQL nodes: a lab of its own, in a session of its own.</summary>
[Collection(LabTestGroup.Name)]
[Trait("Category", "Extended")]
[Trait(TestMethod.MinutesTrait, "10")]
public sealed class ThreeServersTests(LabFixture fixture) : IDisposable
{
    private const string Name = "servers3";
    private const string Third = "pg-siteB2";
    private readonly string _folder = Directory.CreateTempSubdirectory("zabbixdr-three-").FullName;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Fact]
    public async Task All_three_are_seen_configured_backed_up_reset_and_recovered()
    {
        var lab = await Lifecycle.UpAsync(
            new LabPlan(Name, fixture.Lab.Plan.Generation, fixture.Lab.Plan.Etcd3Site, servers: 3),
            Phases.Silent(),
            CancellationToken.None);
        try
        {
            await SeeAsync(lab);
            await ChangeAsync(lab);
            await RecoverAsync(lab);
            await LoseStandbyAsync(lab);
            await LoseSiteAsync(lab);
        }
        finally
        {
            await Lifecycle.DownAsync(Name, CancellationToken.None);
        }
    }

    private async Task SeeAsync(TwoSiteLab lab)
    {
        var said = await RunAsync(lab, """
            Save-EtcdSnapshot | Out-Null
            Backup-DrConfiguration | Out-Null
            $cluster = Get-PatroniCluster
            @{
                Roles = @($cluster.Members | ForEach-Object { "$($_.Role)" })
                Standbys = @(Get-PgReplicationStatus | ForEach-Object { "$($_.State)" })
                Configuration = @(Test-PgBackRestConfiguration | Where-Object { $_.Status -notin 'Pass' } | ForEach-Object { "$($_.Id) $($_.Node)" })
                Topology = @(Test-DrTopology | Where-Object { $_.Status -notin 'Pass' } | ForEach-Object { "$($_.Id) $($_.Node)" })
                Readiness = @(Test-DrReadiness | Where-Object Status -in Fail, Error | ForEach-Object Finding)
            }
            """);

        Assert.Equal(["Leader", "Replica", "SyncStandby"], said["Roles"].Order());
        Assert.Equal(["Streaming", "Streaming"], said["Standbys"]);
        Assert.Empty(said["Configuration"]);
        Assert.Empty(said["Topology"]);
        Assert.False(said["Readiness"].Any(), string.Join('\n', said["Readiness"]));
    }

    private async Task ChangeAsync(TwoSiteLab lab)
    {
        var before = await lab.LeaderAsync();
        var said = await RunAsync(lab, $$"""
            $installed = Install-PgBackRestConfiguration -Merge
            $archiving = Enable-PgWalArchiving -Restart
            $reset = Reset-PatroniMember {{Third}} -Wait -Force
            while ((Get-PatroniCluster).Members.Role -notcontains 'SyncStandby') { [Threading.Thread]::Sleep(1000) }
            Invoke-PatroniSwitchover | Out-Null
            $set = Invoke-PgBackRestBackup Incr
            Save-EtcdSnapshot | Restore-EtcdSnapshot | Out-Null
            @{ Installed = @($installed.Node); Archiving = @($archiving.Node); Source = @($set.Source); Label = @($set.Label) }
            """);

        Assert.Equal(["pg-siteA", "pg-siteB", Third], said["Installed"]);
        await lab.WaitHealthyAsync();
        var leader = await lab.LeaderAsync();
        Assert.NotEqual(before, leader);
        Assert.Equal([leader], said["Source"]);
        Assert.Equal(
            "2",
            await lab.QueryAsync(
                leader, "postgres", "select count(*) from pg_stat_replication where state = 'streaming'"));
        Assert.Contains(
            Assert.Single(said["Label"]),
            (await lab.ExecCheckedAsync(
                leader, "runuser", "-u", "postgres", "--", "pgbackrest", "--stanza=zabbix-cluster", "info")).Output,
            StringComparison.Ordinal);
    }

    private async Task RecoverAsync(TwoSiteLab lab)
    {
        await WitnessedRecovery.RunAsync(
            lab,
            async target =>
            {
                await RunAsync(lab, $"Restore-PgPointInTime -TargetTime '{target:O}' | Out-Null; @{{}}");
                await lab.WaitHealthyAsync();
            });
        Assert.Equal(
            "2",
            await lab.QueryAsync(
                await lab.LeaderAsync(),
                "postgres",
                "select count(*) from pg_stat_replication where state = 'streaming'"));
    }

    // The switchover went to the synchronous standby, which Patroni chooses. Either server of site B may be the
    // primary now, and a backup needs one, so the other is lost.
    private async Task LoseStandbyAsync(TwoSiteLab lab)
    {
        var standby = await lab.LeaderAsync() == Third ? "pg-siteB" : Third;
        await lab.KillAsync(standby);
        var said = await RunAsync(lab, """
            $set = Invoke-PgBackRestBackup Incr
            @{
                Silent = @((Get-PatroniCluster).Members | Where-Object { -not $_.IsAnswering } | ForEach-Object Name)
                Unwell = @(Test-DrNode | Where-Object { $_.Status -in 'Fail', 'Error' } | ForEach-Object Node)
                Label = @($set.Label)
            }
            """);

        Assert.Equal([standby], said["Silent"]);
        Assert.All(said["Unwell"], node => Assert.Equal(standby, node));
        Assert.NotEmpty(said["Unwell"]);
        Assert.Single(said["Label"]);
        await lab.StartAsync(standby);
    }

    // Patroni's quorum mode: a commit waits for any one of the two standbys, and only one of those is promoted.
    // After a promotion, Patroni needs some loops to find its voters, and /sync may name none in between. A site loss
    // then promotes nobody, although all standbys stream. So the prediction waits until both of them vote.
    private async Task LoseSiteAsync(TwoSiteLab lab)
    {
        var predicted = await RunAsync(lab, """
            Set-PatroniConfiguration -SynchronousMode Quorum | Out-Null
            if ((Get-PatroniCluster).Leader -ne 'pg-siteA') { Invoke-PatroniSwitchover -Candidate pg-siteA | Out-Null }
            while (@((Get-PatroniCluster).Members | Where-Object Role -eq QuorumStandby).Count -lt 2 -or
                @(Get-PgReplicationStatus | Where-Object SyncState -eq Quorum).Count -lt 2 -or
                -not (Get-DrScenario).IsHealthy) { [Threading.Thread]::Sleep(1000) }
            $survival = Test-DrSurvival A
            @{ Status = "$($survival.Status)"; Finding = $survival.Finding }
            """);
        Assert.True(predicted["Status"].Single() == "Pass", predicted["Finding"].Single());

        await using var rows = await ConfirmedRows.BeginAsync(lab);
        Assert.True(await rows.GrowsAsync(TimeSpan.FromSeconds(30)));
        await lab.KillAsync("A");
        await Task.Delay(TimeSpan.FromSeconds(10));

        Assert.True(await rows.GrowsAsync(TimeSpan.FromMinutes(2)));
        Assert.Equal(0, await rows.CountLostAsync());
    }

    private Task<ILookup<string, string>> RunAsync(TwoSiteLab lab, string script) =>
        ScriptOnLab.RunAsync(lab, _folder, script);
}
