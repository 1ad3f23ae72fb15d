using System.Security.Cryptography;
using System.Text;
using System.Text.RegularExpressions;
using ZabbixDR.Tests.Architecture;
using ZabbixDR.Tests.Hosting;

namespace ZabbixDR.Tests.Help;

/// <summary>
/// The commands and links in README, docs and about topics. The examples of the help are in docs/reference/cmdlets.
/// </summary>
public sealed partial class DocumentTests
{
    private const RegexOptions Block = RegexOptions.Multiline | RegexOptions.Singleline;

    private static readonly string s_root = ModuleSession.RepositoryRoot;
    private static readonly string s_docs = Path.Combine(s_root, "docs");

    private static IEnumerable<string> Pages =>
        Directory.EnumerateFiles(s_docs, "*.md", SearchOption.AllDirectories).Append(Path.Combine(s_root, "README.md"));

    public static TheoryData<string> Documents =>
        new(Pages.Concat(Directory.EnumerateFiles(Path.Combine(s_root, "src", "ZabbixDR", "en-US")))
            .Concat(Directory.EnumerateFiles(s_docs, "*.ps1", SearchOption.AllDirectories))
            .Select(file => Path.GetRelativePath(s_root, file)));

    [Theory]
    [MemberData(nameof(Documents))]
    public void Every_command_in_a_document_can_be_typed(string document)
    {
        var text = File.ReadAllText(Path.Combine(s_root, document));
        var pattern = Path.GetExtension(document) switch
        {
            ".md" => CodeInMarkdown(),
            ".ps1" => WholeFile(),
            _ => CodeInTopic(),
        };
        var isProcedure = Path.GetDirectoryName(document) == Path.Combine("docs", "recovery");

        var faults =
            from match in pattern.Matches(text)
            let code = match.Groups["code"].Value.Replace(@"\|", "|", StringComparison.Ordinal)
            let isComplete = !match.Groups["inline"].Success || (isProcedure && match.Groups["cell"].Success)
            from fault in CommandFaults.Of(code, Staged.Exported).Concat(BindingFaults.Of(code, isComplete))
            select $"{document}:{text[..match.Index].Count(letter => letter == '\n') + 1}: {fault}";
        Assert.True(!faults.Any(), string.Join('\n', faults));
    }

    [Fact]
    public void Every_link_leads_to_a_file_and_to_a_heading_in_it()
    {
        var broken =
            from page in Pages.Append(Path.Combine(s_root, "CHANGELOG.md"))
            from link in Link().Matches(File.ReadAllText(page))
            let path = link.Groups["path"].Value
            let file = path == "" ? page : Path.Combine(Path.GetDirectoryName(page)!, path)
            where !Path.Exists(file) || (link.Groups["anchor"] is { Success: true } anchor && !Has(file, anchor.Value))
            select $"{Path.GetRelativePath(s_root, page)}: {link}";
        Assert.True(!broken.Any(), string.Join('\n', broken));

        static bool Has(string file, string anchor) => Heading().Matches(File.ReadAllText(file)).Any(heading =>
            Punctuation().Replace(heading.Groups[1].Value, "").Replace(' ', '-')
                .Equals(anchor, StringComparison.OrdinalIgnoreCase));
    }

    [Fact]
    public void The_index_of_the_packaged_manual_lists_every_page()
    {
        var manual = Path.Combine(Path.GetDirectoryName(ModuleSession.Manifest)!, "manual");
        var listed = Link().Matches(File.ReadAllText(Path.Combine(manual, "README.md")))
            .Select(link => link.Groups["path"].Value);

        var pages = Directory.GetDirectories(manual).SelectMany(folder => Directory.GetFiles(folder, "*.md"));

        Assert.Empty(pages.Select(page => Path.GetRelativePath(manual, page)).Except(listed));
    }

    [Fact]
    public void The_list_of_all_commands_has_every_cmdlet()
    {
        var list = File.ReadAllText(Path.Combine(s_docs, "reference", "cmdlets.md"));

        Assert.All(Staged.Exported, cmdlet => Assert.Contains($"| [{cmdlet.Name}](cmdlets/{cmdlet.Name}.md) |", list));
    }

    [Fact]
    public void Every_sample_is_as_the_capture_has_written_it()
    {
        var captured = File.ReadAllLines(Path.Combine(s_root, "tests", "ZabbixDR.Lab", "Capture", "checksums.txt"));

        var samples =
            from page in Pages
            from sample in Sample().Matches(File.ReadAllText(page))
            let checksum = Convert.ToHexString(SHA256.HashData(Encoding.UTF8.GetBytes(sample.Groups["screen"].Value)))
            select $"{checksum[..16].ToLowerInvariant()} {Path.GetRelativePath(s_root, page)} {sample.Groups["first"]}";

        var differences = samples.Except(captured).Select(line => $"not captured: {line[17..]}")
            .Concat(captured.Except(samples).Select(line => $"not in the manual: {line}"));
        Assert.True(!differences.Any(), $"Run lab capture.\n{string.Join('\n', differences)}");
    }

    [GeneratedRegex(@"^```console\n(?<screen>PS> (?<first>[^\n]+).*?)\n```$", Block)]
    private static partial Regex Sample();

    // A block, a line of captured output, or a command within a sentence or a table. There it may lack parameters,
    // except as the last cell of a row in a procedure. An ellipsis stands for what is left out.
    [GeneratedRegex(
        @"^```powershell\n(?<code>.*?)^```$|^PS> (?<code>[^\n]+)"
            + @"|(?<inline>(?<=\| )(?<cell>(?=`[^`\n]+` \|$))|)`(?<code>[A-Z][a-z]+-[A-Z][^`…]*)`",
        Block)]
    private static partial Regex CodeInMarkdown();

    // An indented command, up to its explanation in the next column.
    [GeneratedRegex(@"^ {8}(?<code>[A-Z][a-z]+-[A-Z].*?)(?<inline>  .*)?$", RegexOptions.Multiline)]
    private static partial Regex CodeInTopic();

    [GeneratedRegex("(?<code>.+)", RegexOptions.Singleline)]
    private static partial Regex WholeFile();

    [GeneratedRegex(@"\]\((?!\w+:)(?<path>[^)#\s]*)(?:#(?<anchor>[^)\s]+))?")]
    private static partial Regex Link();

    [GeneratedRegex("^#+ (.+)$", RegexOptions.Multiline)]
    private static partial Regex Heading();

    // What GitHub leaves out of a heading's anchor.
    [GeneratedRegex(@"[^\w -]")]
    private static partial Regex Punctuation();
}
