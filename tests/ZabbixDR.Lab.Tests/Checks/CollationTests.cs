using System.Text.RegularExpressions;

namespace ZabbixDR.Lab.Tests;

[Collection(LabTestGroup.Name)]
[Trait(TestRun.GenerationTrait, "plain")]
[Trait("Category", "Extended")]
public sealed class CollationTests(LabFixture fixture, ITestOutputHelper output) : StorageGround(fixture, output)
{
    // The index gets another order than its collation, as after an upgrade of the library.
    private const string ChangeOrder =
        """
        CREATE COLLATION public.words (provider = icu, locale = 'en-u-kn');
        CREATE TABLE public.names AS SELECT n::text COLLATE public.words AS name FROM generate_series(1, 99) n;
        CREATE INDEX ON public.names (name);
        UPDATE pg_collation SET colllocale = 'en', collversion = '1.0' WHERE collname = 'words';
        CREATE DATABASE other TEMPLATE template0 LOCALE_PROVIDER icu ICU_LOCALE 'en' COLLATION_VERSION '1.0';
        """;

    [PowerShellFact]
    public async Task A_changed_collation_fails_the_drill_and_readiness_until_the_advised_REINDEX()
    {
        await ConnectAsync(Lab.TopologyFile);
        await Lab.QueryAsync("pg-siteA", "zabbix", ChangeOrder);
        await new LabPgBackRest(Lab).ArchiveWalAsync("pg-siteA");

        await ExpectAsync("(Test-DrReadiness cluster.collation).Status -join ' '", "Fail Fail");
        await ExpectErrorAsync("Invoke-PgRestoreDrill -Latest", "REINDEX");
        await ExpectAsync("(Test-DrReadiness recovery.drill).Finding", "failed in drill.amcheck");
        await ExpectAsync("Get-DrStatus", "DRILL FAILED");
        await ExpectAsync("Restore-PgPointInTime -Latest", "a different collation version");

        var primary = await Lab.LeaderAsync();
        var remedy = await TypeAsync("(Test-DrReadiness cluster.collation)[0].Remediation");
        foreach (var advised in Regex.Matches(remedy, @"in (\w+):((?: [A-Z]{5}[^;]+;)+)").Select(one => one.Groups))
        {
            await Lab.QueryAsync(primary, advised[1].Value, advised[2].Value);
        }

        await new LabPgBackRest(Lab).ArchiveWalAsync(primary);
        await TypeAsync("Invoke-PgRestoreDrill -Latest");
        await ExpectAsync("(Test-DrReadiness cluster.collation, recovery.drill).Status -join ' '", "Pass Pass Pass");
    }
}
