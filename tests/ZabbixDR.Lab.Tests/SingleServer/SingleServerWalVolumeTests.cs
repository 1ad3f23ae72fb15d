namespace ZabbixDR.Lab.Tests;

/// <summary>Recoveries of a single server whose pg_wal is a link to another file system.</summary>
public sealed class SingleServerWalVolumeTests(LabFixture fixture) : SingleServerRebuildChain(fixture)
{
    private const string Volume = "/pgwal";
    private const string Latest = "Restore-PgPointInTime -Latest";
    private const string Open = "Get-DrRun | Where-Object Status -in Failed, Unfinished";

    private string Data => Lab.HostPaths.PostgresData;

    [Fact]
    [Trait("Category", "Extended")]
    [Trait(TestMethod.MinutesTrait, "5")]
    public async Task A_recovery_keeps_the_link_and_the_old_WAL_wherever_it_is_interrupted()
    {
        const string Link = $"{Volume}/pg_wal";
        await AdoptServerAsync();
        await MountVolumeAsync();
        await LinkWalAsync(Link);

        await QueryAsync(
            """
            INSERT INTO hosts (hostid, host, name) VALUES (900001, 'web01', 'web01');
            INSERT INTO items (itemid, hostid, type, value_type, key_, name) VALUES (900001, 900001, 2, 3, 'a', 'a')
            """);
        var (kept, target) = (Rows.Count, DateTimeOffset.UtcNow);
        await QueryAsync("INSERT INTO history_uint VALUES (900001, extract(epoch FROM now()) + 1, 4711, 0)");
        var recovery = $"Restore-PgPointInTime '{target:O}' -KeepHistory";

        await KillInAsync(recovery, "link-wal");
        Run($"{Open} | Undo-DrRun");
        await RequireServiceAsync();
        await RequireWalLinkAsync(Link);

        await KillInAsync(recovery, "copy-wal");
        await KillInAsync($"{Open} | Resume-DrRun", "unlink-wal");
        await KillInAsync($"{Open} | Resume-DrRun", "link-wal");
        Run($"{Open} | Resume-DrRun");
        await RequireServiceAsync(lostAfter: kept);
        await RequireWalLinkAsync(Link);
        Assert.Equal("1", await QueryAsync("SELECT count(*) FROM history_uint WHERE value = 4711"));

        Run("Get-PgKeptData | Remove-PgKeptData; Invoke-PgRestoreDrill");
        Assert.Equal(Data, await ShellAsync($"ls -d {Data}*"));
        await ArchiveWalAsync();
        await RequireServiceAsync();
    }

    [Fact]
    [Trait("Category", "Extended")]
    [Trait(TestMethod.MinutesTrait, "5")]
    public async Task The_link_outlives_a_power_cut_and_the_loss_of_either_volume()
    {
        // The link is relative, and leads to the mount point itself.
        var link = string.Concat(Enumerable.Repeat("../", Data.Count(letter => letter == '/'))) + Volume[1..];
        await MountVolumeAsync();
        await LinkWalAsync(link);
        await ShellAsync($"install -d -o postgres {Data}/pg_wal.old {Data}/pg_wal.old/archive_status");

        // pgBackRest's info names the link of a file after its target.
        await ShellAsync(
            "install -d -o postgres /srv/tls; install -o postgres /etc/hostname /srv/tls/host.pem; "
            + $"ln -s /srv/tls/host.pem {Data}/server.crt; chown -h postgres: {Data}/server.crt");
        await AdoptServerAsync();

        // Debian's unit removes the file that a power cut would leave.
        await ShellAsync($"cp -p {Data}/postmaster.pid /srv");
        await CrashAsync($"mv /srv/postmaster.pid {Data}");
        Run($"{Latest} -InPlace");
        await RequireServiceAsync();
        await RequireWalLinkAsync(link);
        Assert.Equal("/srv/tls/host.pem", await ShellAsync($"readlink {Data}/server.crt"));

        await CrashAsync($"rm -r {Data}");
        var result = Run(Latest).As<PgPointInTimeRestore>()[0];
        await RequireServiceAsync();
        await RequireWalLinkAsync(link);
        Assert.Null(result.KeptData);
        Assert.Equal("lost+found", await ShellAsync($"ls {Volume} | grep lost"));

        await CrashAsync($"umount -l {Volume}; systemctl start {Unit} || :");
        Refuse(Latest, "WalVolumeNotMounted");
        Follow($"mount {Volume}");
        await RequireServiceAsync();

        var archived = await ArchiveWalAsync();
        await CrashAsync($"rm -r {Volume}/*; chown root: {Volume}; chmod 755 {Volume}; systemctl start {Unit} || :");
        Refuse(Latest, "WalFolderUnusable");
        Follow($"install -d -o postgres -m 700 {Volume}");
        Follow(Latest);
        await RequireServiceAsync(lostAfter: archived);
        await RequireWalLinkAsync(link);

        // The newest backup still has the link.
        await CrashAsync($"cd {Data}; rm pg_wal; cp -a {Volume} pg_wal");
        Run($"{Latest} -InPlace");
        await RequireServiceAsync();
        Assert.Equal("directory", await ShellAsync($"stat -c %F {Data}/pg_wal"));
    }

    private void Follow(string command)
    {
        var scenario = Run("Get-DrScenario -Timeout 60s").As<DrScenario>()[0];
        Assert.True(scenario.Next?.Contains(command, StringComparison.Ordinal), $"{scenario}");
        Run(scenario.Next!);
    }

    // pgBackRest backs up only if it can read lost+found.
    private Task<string> MountVolumeAsync() => ShellAsync(
        $"mkdir /srv/disk {Volume}; mount -t tmpfs -o size=1g,mode=755 disk /srv/disk; "
        + $"mkdir -p /srv/disk/lost+found/1; echo /srv/disk {Volume} none bind >>/etc/fstab; mount {Volume}");

    // The last rows are only in pg_wal.
    private async Task CrashAsync(string damage)
    {
        Assert.True(await Rows.GrowsAsync(TimeSpan.FromMinutes(1)));
        await ShellAsync($"systemctl kill --signal=KILL {Unit}; systemctl stop {Unit}; {damage}");
    }

    private async Task KillInAsync(string command, string step)
    {
        var state = Directory.CreateDirectory($"{TopologyFile}.{Guid.NewGuid():N}").FullName;
        var script = $"Connect-DrDeployment {TopologyFile}; {command} -Confirm:$false";
        await KilledOperator.RunUntilAsync(Lab, state, script, $"{step}-{Host}");
    }
}
