namespace ZabbixDR.Lab.Tests;

/// <summary>
/// The base of the tests on a lab with a single server. Each begins with the packages' default settings and no backup,
/// and has the outside writer. The lab is reset after it.
/// </summary>
[Collection(LabTestGroup.Name)]
[Trait(TestRun.GenerationTrait, "single")]
public abstract class SingleServerChain(LabFixture fixture) : RecoveryChain(fixture)
{
    protected string Host => Lab.Plan.FirstServer.Name;

    /// <summary>The unit that runs PostgreSQL.</summary>
    protected string Unit => SingleServerSetup.UnitOf(Lab.Plan.Generation);

    /// <summary>Discovers the server, connects, and protects it.</summary>
    protected async Task<DrTopology> AdoptServerAsync()
    {
        Discover();
        await ProtectAsync("/mnt/backup/pgbackrest -RepositorySite external");
        return Assert.Single(Run("Get-DrTopology").As<DrTopology>());
    }

    /// <summary>Connects to a copy of the lab's own topology, with its secrets.</summary>
    protected void ConnectToPrepared()
    {
        var folder = Path.GetDirectoryName(TopologyFile)!;
        foreach (var file in Directory.EnumerateFiles(Lab.OperatorFolder))
        {
            File.Copy(file, Path.Combine(folder, Path.GetFileName(file)));
        }

        Run($"Connect-DrDeployment {TopologyFile}");
    }

    /// <summary>Runs a line of the shell on the host, as root.</summary>
    protected async Task<string> ShellAsync(string line) =>
        (await Lab.ExecCheckedAsync(Host, "sh", "-ec", line)).Output.Trim();
}
