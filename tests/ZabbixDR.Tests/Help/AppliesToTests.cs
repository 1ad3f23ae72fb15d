using System.Text.RegularExpressions;
using ZabbixDR.Tests.Architecture;
using ZabbixDR.Tests.Hosting;

namespace ZabbixDR.Tests.Help;

/// <summary>The user of a single server must be able to tell which guides, sections and lines apply.</summary>
public sealed partial class AppliesToTests
{
    private const string AppliesTo = "**Applies to:** ";

    private static readonly string s_docs = Path.Combine(ModuleSession.RepositoryRoot, "docs");

    private static readonly string[] s_clusterCmdlets =
    [
        .. from type in Staged.Cmdlets.Types
           where type.CustomAttributes.Any(one => one.AttributeType.Name == "NeedsClusterAttribute")
           let cmdlet = type.CustomAttributes.Single(one => one.AttributeType.Name == "CmdletAttribute")
           select $"{cmdlet.ConstructorArguments[0].Value}-{cmdlet.ConstructorArguments[1].Value}",
    ];

    public static TheoryData<string> Pages => new(
        from folder in (string[])["guide", "recovery"]
        from page in Directory.GetFiles(Path.Combine(s_docs, folder), "*.md")
        where Path.GetFileName(page) != "README.md"
        select Path.GetRelativePath(s_docs, page));

    [Theory]
    [MemberData(nameof(Pages))]
    public void A_page_begins_by_saying_where_it_applies(string page) =>
        Assert.StartsWith(AppliesTo, File.ReadLines(Path.Combine(s_docs, page)).ElementAt(2), StringComparison.Ordinal);

    // Upgrading lists what each release has changed, in both layouts.
    [Fact]
    public void What_only_a_cluster_has_is_in_a_section_or_a_line_that_says_so()
    {
        var unmarked =
            from page in Pages.Select(row => row.Data).Append("../README.md")
            let text = Sample().Replace(File.ReadAllText(Path.Combine(s_docs, page)), "")
            where Path.GetFileName(page) != "upgrading.md" && !IsForClusterOnly(text)
            from section in Heading().Split(text)
            where !IsForClusterOnly(section)
            from line in section.Split('\n')
            where NeedsCluster(line) && !Layout().IsMatch(line)
            select $"{page}: {line}";

        Assert.NotEmpty(s_clusterCmdlets);
        Assert.True(!unmarked.Any(), string.Join('\n', unmarked));
    }

    private static bool IsForClusterOnly(string section) => section.Split('\n') is [var heading, _, var first, ..]
        && (heading.EndsWith("On a cluster", StringComparison.Ordinal)
            || first.StartsWith($"{AppliesTo}a cluster.", StringComparison.Ordinal));

    private static bool NeedsCluster(string line) => ClusterService().IsMatch(line)
        || Array.Exists(s_clusterCmdlets, name => line.Contains(name, StringComparison.Ordinal));

    [GeneratedRegex(@"^```console\n.*?^```$", RegexOptions.Multiline | RegexOptions.Singleline)]
    private static partial Regex Sample();

    [GeneratedRegex("^(?=##+ )", RegexOptions.Multiline)]
    private static partial Regex Heading();

    [GeneratedRegex("patroni|etcd", RegexOptions.IgnoreCase)]
    private static partial Regex ClusterService();

    [GeneratedRegex(@"\b(cluster|single server)\b(?![.-]\w)")]
    private static partial Regex Layout();
}
