using System.Management.Automation;
using ZabbixDR.Tests.Hosting;

namespace ZabbixDR.Tests.Help;

public sealed class HelpTests(SharedSession shared) : IClassFixture<SharedSession>
{
    public static TheoryData<string> Cmdlets
    {
        get
        {
            using var session = ModuleSession.Open();
            return new TheoryData<string>(
                session.Run("Get-Command -Module ZabbixDR").As<CommandInfo>().Select(command => command.Name));
        }
    }

    [Theory]
    [MemberData(nameof(Cmdlets))]
    public void Get_Help_gives_all_of_it(string name)
    {
        var help = shared.Session.Run("Get-Help $args[0] -Full", name).Require().Output.Single();

        Assert.Matches("[.]$", $"{help.Properties["Synopsis"].Value}".Trim());
        Assert.NotEmpty(shared.Session.Run("$args[0].description.Text", help).Require().As<string>());
        Assert.NotEmpty(shared.Session.Run("$args[0].examples.example.code", help).Require().As<string>());
        Assert.Empty(shared.Session.Run(
            """
            param($name, $help)
            $common = [Management.Automation.Cmdlet]::CommonParameters
            $explained = ($help.parameters.parameter | Where-Object { $_.description.Text }).name
            (Get-Command $name).Parameters.Keys | Where-Object { $_ -notin $common -and $_ -notin $explained }
            """,
            name,
            help).Require().Output);
    }

    [Fact]
    public void Every_cmdlet_has_related_links_that_lead_to_other_help()
    {
        const string Script =
            """
            $module = Get-Module ZabbixDR
            $topics = [IO.Directory]::GetFiles("$($module.ModuleBase)/en-US", '*.help.txt') -replace '.*[/\\]|\.help\.txt$'
            $known = @($module.ExportedCmdlets.Keys) + $topics
            foreach ($name in $module.ExportedCmdlets.Keys) {
                $links = (Get-Help $name).relatedLinks.navigationLink.linkText
                if (-not $links) { "$name has no related link: write a <seealso> on its class." }
                foreach ($link in $links) { if ($link -notin $known -or $link -eq $name) { "$name links to $link." } }
            }
            """;

        Assert.Empty(shared.Session.Run(Script).Require().Output);
    }

    [Fact]
    public void The_help_names_no_page_that_the_package_lacks() => Assert.All(
        Directory.GetFiles(Path.Combine(Path.GetDirectoryName(ModuleSession.Manifest)!, "en-US")),
        file => Assert.DoesNotMatch(@"docs/\S+\.md", File.ReadAllText(file)));

    [Fact]
    public void The_committed_pages_are_those_that_the_code_gives()
    {
        var generated = Pages(Path.Combine(ModuleSession.RepositoryRoot, "out", "help", "cmdlets"));
        var committed = Pages(Path.Combine(ModuleSession.RepositoryRoot, "docs", "reference", "cmdlets"));

        Assert.NotEmpty(generated);
        Assert.Equal(generated.Keys, committed.Keys);
        Assert.All(
            generated,
            page => Assert.True(
                committed[page.Key] == page.Value,
                $"docs/reference/cmdlets/{page.Key} is stale: dotnet build src/ZabbixDR -t:Stage writes it."));
    }

    private static SortedDictionary<string, string> Pages(string folder) =>
        new(
            Directory.EnumerateFiles(folder, "*.md").ToDictionary(file => Path.GetFileName(file), File.ReadAllText),
            StringComparer.Ordinal);
}
