namespace ZabbixDR.Lab.Tests;

/// <summary>A kept backup, and everything that removes backups.</summary>
[Collection(LabTestGroup.Name)]
[Trait(TestRun.GenerationTrait, "plain")]
public sealed class KeepBackupTests(LabFixture fixture, ITestOutputHelper output) : StorageGround(fixture, output)
{
    private const string Stanza = "--stanza=zabbix-cluster";
    private const string Reason = "it's \"before\" the $upgrade; ü=1";
    private const string Checks = "Test-DrReadiness backup.keep-guard, backup.expiry, backup.kept";
    private static readonly string[] s_keeping = ["full: 2", "full: 1\n    keep: true"];
    private readonly LabPgBackRest _pgBackRest = new(fixture.Lab);

    [PowerShellFact]
    public async Task A_kept_set_outlives_every_expiry_until_its_protection_ends()
    {
        await ConnectAsync(Fixture.TopologyWith("full: 2", "full: 1"));
        await ExpectAsync(
            "& { $ConfirmPreference = 'High'; Install-PgBackRestConfiguration -Merge }", "from 2 full backups");
        await OnServersAsync("grep -qx repo1-retention-full=2 /etc/pgbackrest/pgbackrest.conf");

        await ConnectAsync(Fixture.TopologyWith(s_keeping));
        await ExpectErrorAsync("Invoke-PgBackRestBackup Full -Keep", "would delete kept backups");
        await ExpectAsync($"{Checks} | Format-List Id, Status", "Fail");
        await TypeAsync("Install-PgBackRestConfiguration -Merge");

        await KeepAndReleaseAsync(Lab.TopologyFile);
        await OutdateAndShortenAsync();
        await LoseAndAcceptAsync();
    }

    [ProgramFact("micromamba", "pwsh")]
    [Trait("Category", "Extended")]
    public async Task Marks_and_their_expiry_work_in_a_bucket_with_Object_Lock()
    {
        await Lab.StartS3Async();
        string[] locked = [$"bucket: {LabS3.Bucket}", $"bucket: {LabS3.LockedBucket}"];
        string[] only = ["    1: { type: posix, path: /mnt/backup/pgbackrest }\n    2:", "    1:"];
        var plain = LabS3Topology.Of(Fixture, [.. locked, .. only]);
        string[] whole = [File.ReadAllText(Lab.TopologyFile), File.ReadAllText(plain)];
        await ConnectAsync(Fixture.TopologyWith([.. whole, .. s_keeping]));
        await TypeAsync("Install-PgBackRestConfiguration; Initialize-PgBackRestStanza");

        await KeepAndReleaseAsync(plain);
    }

    private async Task KeepAndReleaseAsync(string withoutKeeping)
    {
        var full = await TypeAsync("(Invoke-PgBackRestBackup Full 6>$null).Label");
        var quoted = Reason.Replace("'", "''", StringComparison.Ordinal);
        var kept = await TypeAsync($"(Invoke-PgBackRestBackup Incr -KeepReason '{quoted}').Label");
        var later = await TypeAsync("(Invoke-PgBackRestBackup Incr).Label");
        await _pgBackRest.RunAsync("pg-siteA", Stanza, "--type=full", "backup");
        await _pgBackRest.RunAsync("pg-siteB", Stanza, "expire");
        Assert.Equal([full, kept, later], (await LabelsAsync()).SkipLast(1));
        await ExpectErrorAsync($"Remove-PgBackRestBackup {full} -Force", $"kept indefinitely: needed by {kept}");

        await TypeAsync("Install-DrSchedule pg-site*; Start-DrSchedule pg-siteA FullBackup");
        var recent = (await LabelsAsync())[^1];
        Assert.Equal([full, kept, recent], await LabelsAsync());
        Assert.Equal($"True {Reason}", await TypeAsync(
            $"Get-PgBackRestBackup {kept} | ForEach-Object {{ \"$($_.IsPastRetention) $($_.KeepReason)\" }}"));
        await AssertOnlyOwnWalAsync();
        await ExpectNoFailureAsync(Checks);
        await ExpectErrorAsync($"Remove-PgBackRestBackup {recent}", "the only current full set");
        await ExpectErrorAsync(
            $"Install-PgBackRestConfiguration -Merge -Topology '{withoutKeeping}'",
            $"would delete the kept backups {full}, {kept}");

        await TypeAsync($"Protect-PgBackRestBackup {full} -Until 2999-01-01; Unprotect-PgBackRestBackup {kept}");
        Assert.Equal(kept, await TypeAsync("(Remove-PgBackRestBackup 6>$null).Label"));
        await TypeAsync($"Get-PgBackRestBackup {full} | Unprotect-PgBackRestBackup");
        await ExpectAsync("Invoke-PgBackRestBackup Diff 6>&1", $"Expired in repository 1: {full}.");
        Assert.Equal([recent], (await LabelsAsync()).SkipLast(1));
    }

    // The session and the job of pg-siteA have a retention without yearly backups.
    private async Task OutdateAndShortenAsync()
    {
        var longer = Fixture.TopologyWith("full: 2", "full: 1\n    yearly: 10");
        var yearly = (await LabelsAsync())[0];
        await TypeAsync($"Install-DrSchedule pg-siteB -Topology '{longer}'");

        await ExpectAsync("Invoke-PgBackRestBackup Full", "the retention { full: 1, diff: 3, yearly: 10 }");
        await ExpectErrorAsync("Start-DrSchedule pg-siteA DiffBackup", "keeps less than the repository has recorded");
        await ExpectErrorAsync("Remove-PgBackRestBackup", "Nothing was changed");
        await ExpectErrorAsync($"Remove-PgBackRestBackup {yearly}", "yearly backup");
        await ExpectAsync($"({Checks}).Finding", "nothing expires with this topology");
        await ExpectAsync("& { $ConfirmPreference = 'High'; Install-DrSchedule pg-site* }", "keeps its retention");
        await ExpectErrorAsync("Remove-PgBackRestBackup", "Nothing was changed");
        Assert.Equal(yearly, (await LabelsAsync())[0]);

        await ExpectAsync("Install-DrSchedule pg-site* 6>&1", $"removes with the next backup: {yearly} (now kept");
        await TypeAsync("Start-DrSchedule pg-siteA DiffBackup");
        Assert.DoesNotContain(yearly, await LabelsAsync());
        await ExpectNoFailureAsync(Checks);
    }

    private async Task LoseAndAcceptAsync()
    {
        const string Finding = "(Test-DrReadiness backup.kept | Where-Object Status -eq Fail).Finding";
        var label = await TypeAsync("(Invoke-PgBackRestBackup Diff -Keep 6>$null).Label");
        await _pgBackRest.RunAsync("pg-siteA", Stanza, "--recurse", "repo-rm", $"backup/zabbix-cluster/{label}");
        await ExpectAsync(Finding, $"{label} in repository 1 (protected) has lost its folder");
        await ExpectErrorAsync("Start-DrSchedule pg-siteA Verify", $"{label} has lost its folder");

        await TypeAsync("Start-DrSchedule pg-siteA DiffBackup");
        Assert.DoesNotContain(label, await LabelsAsync());
        await TypeAsync($"Unprotect-PgBackRestBackup {label} -AcceptLoss -WhatIf");
        await ExpectAsync(Finding, $"{label} in repository 1 (protected) is gone");

        await TypeAsync($"Unprotect-PgBackRestBackup {label} -Repository 1 -AcceptLoss");
        await ExpectNoFailureAsync(Checks);
    }

    private Task<IReadOnlyList<string>> LabelsAsync() => _pgBackRest.LabelsAsync("pg-siteA");

    // Before the newest set, the archive has exactly the segments that make the older sets consistent.
    private async Task AssertOnlyOwnWalAsync()
    {
        var ranges = (await _pgBackRest.SetsAsync("pg-siteA")).Select(set => set.GetProperty("archive"))
            .Select(wal => (Start: wal.GetProperty("start").GetString()!, Stop: wal.GetProperty("stop").GetString()!))
            .ToList();
        var listing = await _pgBackRest.RunAsync("pg-siteA", Stanza, "--recurse", "repo-ls", "archive/zabbix-cluster");
        var segments = listing.Output.Split('\n').Select(path => Path.GetFileName(path).Split('-')[0])
            .Where(name => name.Length == 24 && string.CompareOrdinal(name, ranges[^1].Start) < 0).ToList();

        Assert.Empty(ranges.SkipLast(1).SelectMany(range => new[] { range.Start, range.Stop }).Except(segments));
        Assert.All(segments, name => Assert.Contains(ranges, range =>
            string.CompareOrdinal(name, range.Start) >= 0 && string.CompareOrdinal(name, range.Stop) <= 0));
    }
}
