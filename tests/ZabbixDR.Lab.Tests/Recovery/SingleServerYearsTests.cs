namespace ZabbixDR.Lab.Tests;

/// <summary>A single server keeps a backup through a major upgrade, and goes back to it.</summary>
public sealed class SingleServerYearsTests(LabFixture fixture) : SingleServerRebuildChain(fixture)
{
    [ProgramFact("micromamba")]
    [Trait("Category", "Campaign")]
    [Trait(TestMethod.MinutesTrait, "5")]
    public async Task A_kept_backup_outlives_a_major_upgrade_and_the_server_goes_back_to_it()
    {
        await AdoptServerAsync();
        var upgrade = new MajorUpgrade(Lab);
        await upgrade.UpgradeSingleServerAsync();
        ChangeTopology(upgrade.OfSingleServer);
        Run("Initialize-PgBackRestStanza -Upgrade; Invoke-PgBackRestBackup Full; Backup-DrConfiguration");
        await RequireServiceAsync();
        RequireNoFailure("Test-DrReadiness");
    }
}
