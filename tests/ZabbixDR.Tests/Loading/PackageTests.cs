using System.IO.Compression;
using System.Text.RegularExpressions;
using System.Xml.Linq;
using ZabbixDR.Tests.Hosting;

namespace ZabbixDR.Tests.Loading;

/// <summary>What users install, unpacked into a folder of PSModulePath.</summary>
public sealed partial class PackageTests : IDisposable
{
    private static readonly string s_version = typeof(PackageTests).Assembly.GetName().Version!.ToString(fieldCount: 3);
    private static readonly string s_packages = Path.Combine(ModuleSession.RepositoryRoot, "out", "package");
    private readonly string _modules = Directory.CreateTempSubdirectory("zabbixdr-").FullName;

    private string Installed => Path.Combine(_modules, "ZabbixDR", s_version);

    public void Dispose() => Directory.Delete(_modules, recursive: true);

    [Fact]
    public void The_unpacked_archive_is_found_by_name_and_runs()
    {
        ZipFile.ExtractToDirectory(Path.Combine(s_packages, $"ZabbixDR.{s_version}.zip"), _modules);

        Assert.Equal([Path.Combine(_modules, "ZabbixDR")], Directory.GetFileSystemEntries(_modules));
        AssertRuns();
    }

    [Fact]
    public void The_package_is_found_by_name_and_runs_where_Install_PSResource_unpacks_it()
    {
        ZipFile.ExtractToDirectory(Path.Combine(s_packages, $"ZabbixDR.{s_version}.nupkg"), Installed);

        AssertRuns();
    }

    [Fact]
    public void The_package_says_that_it_is_a_module_for_PowerShell_7_and_has_no_placeholder()
    {
        using var package = ZipFile.OpenRead(Path.Combine(s_packages, $"ZabbixDR.{s_version}.nupkg"));
        using var nuspec = package.GetEntry("ZabbixDR.nuspec")!.Open();

        var elements = XDocument.Load(nuspec).Descendants().ToList();
        var tags = elements.Single(element => element.Name.LocalName == "tags").Value;

        Assert.StartsWith("PSModule PSEdition_Core ", tags, StringComparison.Ordinal);
        Assert.All(elements, element => Assert.DoesNotMatch(@"^$|example\.org", element.Value));
    }

    [Fact]
    public void The_package_has_each_page_that_a_recovery_page_links_to()
    {
        ZipFile.ExtractToDirectory(Path.Combine(s_packages, $"ZabbixDR.{s_version}.nupkg"), Installed);
        var folder = Path.Combine(Installed, "manual", "recovery");

        var linked = Directory.GetFiles(folder).SelectMany(page => LinkedFile().Matches(File.ReadAllText(page)))
            .Select(link => link.Value).ToList();

        Assert.Contains("../guide/storage.md", linked);
        Assert.All(linked, file => Assert.True(File.Exists(Path.Combine(folder, file)), file));
    }

    [GeneratedRegex(@"(?<=\]\()[^#):]+(?=[#)])")]
    private static partial Regex LinkedFile();

    // Reading the topology and a node takes the engine and its libraries.
    private void AssertRuns()
    {
        const string script =
            """
            param($topology)
            Import-Module ZabbixDR
            (Get-Module ZabbixDR).ModuleBase
            $null = Connect-DrDeployment $topology
            "$((Get-DrNode).State)"
            """;
        using var topology = new TopologyFile();

        Assert.Equal([Installed, "Reachable"], NewProcess.Run(_modules, script, topology.Path));
        Assert.True(File.Exists(Path.Combine(Installed, "Readiness.Tests.ps1")));
    }
}
