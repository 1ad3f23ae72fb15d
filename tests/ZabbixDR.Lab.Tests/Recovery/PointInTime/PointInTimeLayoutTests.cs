namespace ZabbixDR.Lab.Tests;

/// <summary>
/// Recoveries where the data lies in several places (a mount point, a tablespace, WAL behind a link), and where the
/// backup lies in an object store.
/// </summary>
[Collection(LabTestGroup.Name)]
[Trait(TestMethod.MinutesTrait, "5")]
[Trait("Category", "Extended")]
public sealed class PointInTimeLayoutTests(LabFixture fixture) : PointInTimeGround(fixture)
{
    private const string Resume = "Get-DrRun | Where-Object Status -in Failed, Unfinished | ";

    // PostgreSQL is stopped meanwhile, and the link stays.
    private const string MoveWal =
        """
        set -eu
        wal=$1 data=$2
        [ ! -L "$data/pg_wal" ] || exit 0
        systemctl stop patroni
        install -d -o postgres -g postgres -m 700 "$wal"
        cp -a "$data/pg_wal/." "$wal/"
        rm -r "$data/pg_wal"
        ln -s "$wal" "$data/pg_wal"
        chown -h postgres:postgres "$data/pg_wal"
        systemctl start patroni
        """;

    private static readonly string[] s_servers = ["pg-siteA", "pg-siteB"];

    private string Space => Lab.HostPaths.PostgresHome + "/elsewhere";

    [Fact]
    public async Task Data_in_several_places_is_recovered_in_place_and_can_be_undone_until_the_end()
    {
        await SpreadAsync();
        try
        {
            var target = await LoseAsync();
            var recovery = $"Restore-PgPointInTime -TargetTime '{target:O}' -Confirm:$false";
            var refused = Fixture.Session.Run(recovery).SingleError;
            Assert.StartsWith("DataDirectoryUnfit,", refused.FullyQualifiedErrorId, StringComparison.Ordinal);
            Assert.Contains(
                "it is a mount point; it has the tablespace", refused.Exception.Message, StringComparison.Ordinal);

            // The standby has the old data, and leads after the undo.
            var old = Leader;
            await KilledOperator.RunUntilAsync(Lab, StateFolder, $"{recovery} -InPlace", $"check-data-{Leader}");
            Fixture.Session.Run($"{Resume} Undo-DrRun -Confirm:$false").Require();
            await Lab.WaitHealthyAsync();
            Assert.NotEqual(old, await Lab.LeaderAsync());
            Assert.Equal("f", await TableExistsAsync());

            Fixture.Session.Run($"{recovery} -InPlace").Require();

            await GoOnAsync(isEmptied: false);
            await IsBackAsync();
            Assert.Equal("10", await Lab.QueryAsync(Leader, "zabbix", "SELECT count(*) FROM elsewhere"));
            await LeftNothingAsync();
            await WitnessedRecovery.RunAsync(
                Lab,
                later =>
                {
                    Fixture.Session.Run($"Restore-PgPointInTime -TargetTime '{later:O}' -InPlace -Confirm:$false")
                        .Require();
                    return Lab.WaitHealthyAsync();
                });
        }
        finally
        {
            await GoOnAsync(isEmptied: false);
            await Lab.QueryAsync(Leader, "zabbix", "DROP TABLE IF EXISTS elsewhere");
            await Lab.QueryAsync(Leader, "zabbix", "DROP TABLESPACE elsewhere");
            foreach (var server in s_servers)
            {
                await Lab.ExecAsync(server, "umount", "--lazy", Lab.HostPaths.PostgresData);
            }
        }
    }

    [ProgramFact("micromamba")]
    public async Task A_backup_in_an_object_store_is_recovered_while_the_service_runs()
    {
        await using var kept = await NodeFileKept.OfAsync(Lab, "/etc/pgbackrest/pgbackrest.conf", s_servers);
        await Lab.StartS3Async();
        try
        {
            var topology = LabS3Topology.Of(Fixture);
            Run("Install-PgBackRestConfiguration; Initialize-PgBackRestStanza");
            Run("Invoke-PgBackRestBackup Full -Repository 2");

            await WitnessedRecovery.RunAsync(
                Lab,
                target =>
                {
                    Run($"Restore-PgPointInTime -TargetTime '{target:O}' -Repository 2");
                    return Lab.WaitHealthyAsync();
                });

            // In a scope of its own: the session is everybody's.
            void Run(string commands) => Fixture.Session.Run(
                "param($t) & { $PSDefaultParameterValues = @{ '*:Topology' = $t; '*:Confirm' = $false }; "
                    + commands + " }",
                topology).Require();
        }
        finally
        {
            await Lab.StopS3Async();
        }
    }

    private async Task SpreadAsync()
    {
        foreach (var server in new[] { Standby, Leader })
        {
            await Lab.ExecCheckedAsync(server, "install", "-d", "-o", "postgres", "-m", "700", Space);
        }

        await Lab.QueryAsync(Leader, "zabbix", $"CREATE TABLESPACE elsewhere LOCATION '{Space}'");
        await Lab.QueryAsync(
            Leader, "zabbix", "CREATE TABLE elsewhere TABLESPACE elsewhere AS SELECT generate_series(1, 10) n");
        await Lab.ExecCheckedAsync(
            Standby, "sh", "-c", MoveWal, "sh", $"{Lab.HostPaths.PostgresHome}/wal", Lab.HostPaths.PostgresData);

        // PostgreSQL's open files stay the same ones.
        await Lab.ExecCheckedAsync(Leader, "mount", "--bind", Lab.HostPaths.PostgresData, Lab.HostPaths.PostgresData);
        await Lab.WaitHealthyAsync();
        Fixture.Session.Run("Invoke-PgBackRestBackup Full -Confirm:$false").Require();
        await Task.Delay(TimeSpan.FromSeconds(1));
    }

    private async Task<string> TableExistsAsync() =>
        await Lab.QueryAsync(await Lab.LeaderAsync(), "zabbix", $"SELECT to_regclass('{Table}') IS NOT NULL");
}
