namespace ZabbixDR.Lab.Tests;

/// <summary>
/// A seed draws what happens to a server and its archive. A recovery to the latest state then has every row of the
/// server's history, or stops. Its drill must predict which.
/// </summary>
public sealed class GeneratedArchiveTests(LabFixture fixture, ITestOutputHelper output)
    : SingleServerRebuildChain(fixture)
{
    private const string Witness = "SELECT string_agg(n::text, ' ' ORDER BY n) FROM generated";

    private int _rows;

    private enum Event
    {
        Backup,
        Fork,
        Reset,
        DamageInPgWal,
        DamageInArchive,
        LossInArchive,
    }

    public static TheoryData<int> Seeds => [.. Enumerable.Range(1, 10)];

    private string Data => Lab.HostPaths.PostgresData;

    [Theory]
    [MemberData(nameof(Seeds))]
    [Trait("Category", "Extended")]
    [Trait(TestMethod.MinutesTrait, "10")]
    public async Task A_recovery_has_every_commit_of_its_history_or_stops(int seed)
    {
        var random = new Random(seed);
        var events = Enumerable.Range(0, 3).Select(_ => (Event)random.Next(random.Next(2) == 0 ? 2 : 6)).ToList();
        BeginBackups();
        await QueryAsync("CREATE TABLE generated (n int)");
        foreach (var one in events)
        {
            await CommitAsync();
            await CauseAsync(one, random);
        }

        await CommitAsync();
        var rows = await QueryAsync(Witness);

        var drill = Try("Invoke-PgRestoreDrill -Latest -Skip Amcheck, Checksums");
        var recovery = Try("Restore-PgPointInTime -Latest");

        var story = $"{string.Join(", ", events)}\ndrill: {drill ?? "passed"}\nrecovery: {recovery ?? "succeeded"}";
        output.WriteLine(story);
        Assert.True(drill is null == recovery is null, story);
        Run("Get-DrRun | Where-Object Status -eq Failed | Undo-DrRun");
        Assert.Equal(rows, await QueryAsync(Witness));

        // A fault before the newest backup is no reason to stop.
        var isIntact = events.Skip(events.LastIndexOf(Event.Backup) + 1).All(one => one == Event.Fork);
        Assert.True(recovery is null || !isIntact, story);
    }

    private async Task CommitAsync()
    {
        await QueryAsync($"INSERT INTO generated VALUES ({++_rows})");
        await ArchiveWalAsync();
    }

    private async Task CauseAsync(Event what, Random random)
    {
        var newest = "$(find /mnt/backup/pgbackrest/archive -name '????????????????????????-*' | sort | tail -n 1)";
        switch (what)
        {
            case Event.Backup:
                BackUp("Full");
                break;
            case Event.Fork:
                // The rows of the old timeline after the copy are archived, but do not belong to the new history.
                await ShellAsync($"systemctl stop {Unit}; cp -a {Data} {Data}.copy; systemctl start {Unit}");
                await CommitAsync();
                await ShellAsync(
                    $"systemctl stop {Unit}; rm -r {Data}; mv {Data}.copy {Data}; "
                    + $"runuser -u postgres -- touch {Data}/standby.signal; systemctl start {Unit}");
                await QueryAsync("SELECT pg_promote()");
                break;
            case Event.Reset:
                await ResetWalAsync();
                break;
            case Event.DamageInPgWal:
                await DamageNextSegmentAsync(withZeros: random.Next(2) == 0);
                break;
            case Event.DamageInArchive:
                await ShellAsync($"echo damage | dd bs=1 seek={random.Next(100, 400)} conv=notrunc of={newest}");
                break;
            default:
                await ShellAsync($"rm {newest}");
                break;
        }
    }
}
