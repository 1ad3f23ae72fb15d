using System.Text.RegularExpressions;
using ZabbixDR.Tests.Architecture;
using ZabbixDR.Tests.Hosting;

namespace ZabbixDR.Tests.Help;

/// <summary>
/// The commands and links in README, docs and about topics. The examples of the help are in the pages of docs/cmdlets.
/// </summary>
public sealed partial class DocumentTests
{
    private static readonly string s_root = ModuleSession.RepositoryRoot;
    private static readonly string s_docs = Path.Combine(s_root, "docs");

    private static IEnumerable<string> Pages =>
        Directory.EnumerateFiles(s_docs, "*.md", SearchOption.AllDirectories).Append(Path.Combine(s_root, "README.md"));

    public static TheoryData<string> Documents =>
        new(Pages.Concat(Directory.EnumerateFiles(Path.Combine(s_root, "src", "ZabbixDR", "en-US")))
            .Select(file => Path.GetRelativePath(s_root, file)));

    [Theory]
    [MemberData(nameof(Documents))]
    public void Every_command_in_a_document_can_be_typed(string document)
    {
        var text = File.ReadAllText(Path.Combine(s_root, document));
        var pattern = document.EndsWith(".md", StringComparison.Ordinal) ? CodeInMarkdown() : CodeInTopic();

        Assert.Empty(
            from code in pattern.Matches(text).Select(match => match.Groups["code"])
            from fault in CommandFaults.Of(code.Value, Staged.Exported)
            select $"{document}:{text[..code.Index].Count(letter => letter == '\n') + 1}: {fault}");
    }

    [Fact]
    public void Every_link_to_a_file_leads_to_one() =>
        Assert.Empty(
            from page in Pages
            from link in LinkToFile().Matches(File.ReadAllText(page)).Select(match => match.Groups["path"].Value)
            where !Path.Exists(Path.Combine(Path.GetDirectoryName(page)!, link))
            select $"{page}: {link}");

    [Fact]
    public void The_list_of_all_commands_has_every_cmdlet()
    {
        var list = File.ReadAllText(Path.Combine(s_docs, "cmdlets.md"));

        Assert.All(Staged.Exported, cmdlet => Assert.Contains($"| [{cmdlet.Name}](cmdlets/{cmdlet.Name}.md) |", list));
    }

    // A block, or one of the module's commands within a sentence. An ellipsis stands for what is left out there.
    [GeneratedRegex(
        @"^```powershell\n(?<code>.*?)^```$|`(?<code>[A-Z][a-z]+-[A-Z][^`…]*)`",
        RegexOptions.Multiline | RegexOptions.Singleline)]
    private static partial Regex CodeInMarkdown();

    // An indented command, up to its explanation in the next column.
    [GeneratedRegex(@"^ {8}(?<code>[A-Z][a-z]+-[A-Z].*?)(  .*)?$", RegexOptions.Multiline)]
    private static partial Regex CodeInTopic();

    [GeneratedRegex(@"\]\((?!\w+:)(?<path>[^)#\s]+)")]
    private static partial Regex LinkToFile();
}
