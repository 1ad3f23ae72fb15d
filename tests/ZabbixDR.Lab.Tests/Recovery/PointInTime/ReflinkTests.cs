namespace ZabbixDR.Lab.Tests;

/// <summary>A point-in-time recovery on a file system with reflinks.</summary>
[Collection(LabTestGroup.Name)]
[Trait(TestRun.GenerationTrait, "plain")]
[Trait("Category", "Extended")]
public sealed class ReflinkTests(LabFixture fixture, ITestOutputHelper output) : StorageGround(fixture, output)
{
    private const string Sums = "SELECT (SELECT sum(n) FROM changed), to_regclass('later')";

    [PowerShellFact]
    public async Task The_copy_shares_the_unchanged_tables_and_has_nothing_from_after_the_target()
    {
        await XfsDisk.MoveDataAsync(Lab);
        await ConnectAsync(Lab.TopologyFile);
        var primary = await Lab.LeaderAsync();
        await Lab.QueryAsync(primary, "postgres", "CREATE TABLE changed AS SELECT generate_series(1, 99999) n");
        await TypeAsync("Invoke-PgBackRestBackup Full");
        var before = await Lab.QueryAsync(primary, "postgres", Sums);

        await WitnessedRecovery.RunAsync(Lab, async time =>
        {
            await Lab.QueryAsync(primary, "postgres", "UPDATE changed SET n = 0; CREATE TABLE later (); CHECKPOINT");
            await TypeAsync($"Restore-PgPointInTime '{time:O}'");
        });

        Assert.Equal(before, await Lab.QueryAsync(primary, "postgres", Sums));
        Assert.True(await IsSharedAsync(primary, "pg_description"));
        Assert.False(await IsSharedAsync(primary, "changed"));
    }

    private async Task<bool> IsSharedAsync(string host, string table)
    {
        var file = await Lab.QueryAsync(host, "postgres", $"SELECT pg_relation_filepath('{table}')");
        var path = Lab.HostFile(host, $"{Lab.HostPaths.PostgresData}/{file}");
        var extents = await new ExternalCommand("filefrag", "-v", path).RunCheckedAsync();
        return extents.Output.Contains("shared", StringComparison.Ordinal);
    }
}
