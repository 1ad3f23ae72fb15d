namespace ZabbixDR.Lab.Tests;

/// <summary>
/// Root trusts no account of a service: no link that one plants leads root anywhere. Whether the work itself succeeds
/// meanwhile does not matter.
/// </summary>
[Collection(LabTestGroup.Name)]
public sealed class PlantedLinksTests(LabFixture fixture) : IAsyncLifetime
{
    private const string Configuration = "/etc/pgbackrest/pgbackrest.conf";
    private static readonly string[] s_servers = ["pg-siteA", "pg-siteB"];

    private TwoSiteLab Lab => fixture.Lab;

    private string[] OfPostgres =>
    [
        Lab.HostPaths.PostgresHome, $"{Lab.HostPaths.PostgresHome}/[0-9]*",
        $"{Lab.HostPaths.PostgresHome}/[0-9]*/zabbixdr-drill-*",
        "/var/lib/zabbixdr/server-*", "/etc/pgbackrest", "/etc/patroni",
    ];

    public async ValueTask InitializeAsync() => await Lab.WaitHealthyAsync();

    public async ValueTask DisposeAsync() => await Lab.WaitHealthyAsync();

    [Fact]
    [Trait("Category", "Extended")]
    public async Task A_configuration_and_a_drill_lead_root_to_no_file_of_its_own()
    {
        await using var kept = await NodeFileKept.OfAsync(Lab, Configuration, s_servers);
        await using var links = await PlantedLinks.BeginAsync(Lab, "postgres", s_servers, OfPostgres);

        fixture.Session.Run(
            "param($t) Install-PgBackRestConfiguration -Merge -Force -Confirm:$false -Topology $t",
            fixture.TopologyWith("full: 2", "full: 5"));
        fixture.Session.Run("Invoke-PgRestoreDrill -Skip Amcheck, Checksums -Confirm:$false");

        await links.RequireUntouchedAsync();
    }

    [Fact]
    [Trait("Category", "Extended")]
    public async Task Nor_do_recoveries_of_etcd_and_of_the_database()
    {
        var folder = Directory.CreateTempSubdirectory("zabbixdr-links-").FullName;
        var snapshot = Assert.Single(fixture.Session.Run("param($d) Save-EtcdSnapshot -Directory $d", folder)
            .Require().As<EtcdSnapshot>()).Path;
        fixture.Session.Run("Invoke-PgBackRestBackup Full -Confirm:$false").Require();
        try
        {
            await using (var etcd = await PlantedLinks.BeginAsync(
                Lab,
                "etcd",
                ["etcd-1", "etcd-2", "etcd-3"],
                "/var/lib/etcd",
                Lab.HostPaths.EtcdData,
                Lab.HostPaths.EtcdData + "/zabbixdr-*"))
            {
                for (var attempt = 0; attempt < 3; attempt++)
                {
                    fixture.Session.Run("param($f) Restore-EtcdSnapshot $f -Confirm:$false", snapshot);
                    fixture.Session.Run("@(Get-DrRun)[0] | Undo-DrRun -Confirm:$false");
                }

                await etcd.RequireUntouchedAsync();
            }

            await using (var postgres = await PlantedLinks.BeginAsync(Lab, "postgres", s_servers, OfPostgres))
            {
                for (var attempt = 0; attempt < 3; attempt++)
                {
                    fixture.Session.Run("Restore-PgPointInTime -Latest -Confirm:$false");
                    fixture.Session.Run("@(Get-DrRun)[0] | Undo-DrRun -Confirm:$false");
                }

                await postgres.RequireUntouchedAsync();
            }
        }
        finally
        {
            Directory.Delete(folder, recursive: true);

            // Nobody could say what such an account has left of its own data.
            await Lab.ResetAsync();
        }
    }
}
