using System.Text.RegularExpressions;

namespace ZabbixDR.Lab.Tests;

/// <summary>The recoveries with MinIO as the only repository.</summary>
[Collection(LabTestGroup.Name)]
[Trait(TestRun.GenerationTrait, "plain")]
[Trait("Category", "Extended")]
public sealed class ObjectStoreTests(LabFixture fixture, ITestOutputHelper output) : StorageGround(fixture, output)
{
    private const string Protection = "Test-DrReadiness repository.protection | Format-List Status, Finding";

    // Only the configuration archive brings it to a new host.
    private const string CaFile = "/etc/ssl/s3-ca.pem";

    [ProgramFact("micromamba", "pwsh")]
    public async Task Every_archived_row_comes_back_after_all_objects_of_a_locked_bucket_were_deleted()
    {
        await UseAsync(LabS3.LockedBucket);
        Assert.Contains("Object Lock COMPLIANCE for 30 days", await TypeAsync(Protection), StringComparison.Ordinal);
        await BackUpAndRecoverAsync();
        Assert.Contains("Pass", await TypeAsync(Protection), StringComparison.Ordinal);
        var settings = await Lab.ExecCheckedAsync("pg-siteA", "cat", "/etc/pgbackrest/pgbackrest.conf");
        Assert.Contains("repo1-bundle=y", settings.Output, StringComparison.Ordinal);

        await LoseEverythingAsync(async () =>
        {
            var time = DateTimeOffset.UtcNow;
            var attack = Regex.Replace(settings.Output, "repo1-storage-ca-file=.*", "repo1-storage-verify-tls=n");
            const string Delete = "cat >/tmp/key.conf; as_node() { pgbackrest --config=/tmp/key.conf \"$@\"; }; "
                + "echo overwritten | as_node --raw repo-put archive/zabbix-cluster/archive.info; "
                + "as_node --recurse repo-rm archive; as_node --recurse repo-rm backup";
            await Lab.ExecCheckedAsync("pg-siteB", ["sh", "-ec", Delete], input: attack);

            var refused = await TryAsync("Restore-DrCluster");
            Assert.Contains("-RepositoryTime", refused.Error, StringComparison.Ordinal);
            var late = await TryAsync($"Restore-DrCluster -RepositoryTime '{DateTimeOffset.UtcNow:O}'");
            Assert.Contains("It was deleted at", late.Error, StringComparison.Ordinal);
            await TypeAsync($"Restore-DrCluster -RepositoryTime '{time:O}'");
        });
    }

    [ProgramFact("micromamba", "pwsh")]
    public async Task A_failover_gets_past_a_store_that_refuses_connections()
    {
        await UseAsync(LabS3.Bucket);
        Assert.Contains("has no versioning", await TypeAsync(Protection), StringComparison.Ordinal);

        await LoseSiteWithStorageAsync(() => Lab.StopS3Async());
    }

    [ProgramFact("micromamba", "pwsh")]
    public async Task A_failover_gets_past_a_store_that_hangs()
    {
        await UseAsync(LabS3.Bucket);

        await LoseSiteWithStorageAsync(() => Task.Run(Lab.ObjectStore.Hang));
    }

    private async Task UseAsync(string bucket)
    {
        await Lab.StartS3Async();
        await OnServersAsync($"cp {LabS3.CaFile} {CaFile}");
        await ConnectAsync(LabS3Topology.Only(Fixture, bucket, CaFile));
        await TypeAsync("Install-PgBackRestConfiguration; Initialize-PgBackRestStanza");
    }
}
