namespace ZabbixDR.Lab.Tests;

/// <summary>Recoveries of a cluster in which each server has pg_wal behind a link.</summary>
[Collection(LabTestGroup.Name)]
public sealed class PointInTimeWalVolumeTests(LabFixture fixture) : PointInTimeGround(fixture)
{
    private const string Wal = "/srv/pg_wal";

    [Fact]
    [Trait("Category", "Extended")]
    [Trait(TestMethod.MinutesTrait, "5")]
    public async Task Each_server_keeps_its_link_whether_it_is_recovered_rewound_or_rebuilt()
    {
        foreach (var server in new[] { Standby, Leader })
        {
            await Lab.ExecCheckedAsync(
                server,
                "sh",
                "-ec",
                $"systemctl stop patroni; cd {Lab.HostPaths.PostgresData}; mv pg_wal {Wal}; ln -s {Wal} pg_wal; "
                    + "chown -h postgres: pg_wal; systemctl start patroni");
            await Lab.WaitHealthyAsync();
        }

        await GoOnAsync(isEmptied: false);
        Fixture.Session.Run("Invoke-PgBackRestBackup Full -Confirm:$false").Require();

        // On the reference lab, pg_hba refuses the rewind. Its rebuild uses pg_basebackup, which needs an empty data
        // directory, and Patroni cannot remove the folder of the WAL.
        await RecoverAsync(isRebuilt: Lab.Plan.Generation.IsReference);
        await SetRewindAsync("false");
        await RecoverAsync(isRebuilt: true);
        await SetRewindAsync("true");

        // The undo has Patroni rebuild the server that was overwritten.
        await GoOnAsync(isEmptied: true);
        await LoseAsync();
        AnotherOperator();
        const string InPlace = "Restore-PgPointInTime -Latest -InPlace -Confirm:$false";
        await KilledOperator.RunUntilAsync(Lab, StateFolder, InPlace, $"check-data-{Leader}");
        Fixture.Session.Run("Get-DrRun | Where-Object Status -in Failed, Unfinished | Undo-DrRun -Confirm:$false")
            .Require();
        await Lab.WaitHealthyAsync();
        await RequireLinksAsync();
    }

    private async Task SetRewindAsync(string value) => await Lab.ExecCheckedAsync(
        Leader, "patronictl", "edit-config", "-q", "--force", "-s", $"postgresql.use_pg_rewind={value}");

    private async Task RecoverAsync(bool isRebuilt)
    {
        await WitnessedRecovery.RunAsync(
            Lab,
            target =>
            {
                var run = Fixture.Session.Run($"Restore-PgPointInTime '{target:O}' -Confirm:$false");
                run.Require();
                var warnings = string.Join('\n', run.Warnings);
                Assert.Equal(isRebuilt, warnings.Contains("Rebuilding", StringComparison.Ordinal));
                return Lab.WaitHealthyAsync();
            });
        await RequireLinksAsync();
    }

    private async Task RequireLinksAsync()
    {
        foreach (var server in new[] { Standby, Leader })
        {
            var link = await Lab.ExecAsync(server, "readlink", $"{Lab.HostPaths.PostgresData}/pg_wal");
            Assert.Equal((server, Wal), (server, link.Output.Trim()));
        }
    }
}
