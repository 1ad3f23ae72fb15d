using System.Text.RegularExpressions;
using ZabbixDR.Engine.Evidence.Runbook;

namespace ZabbixDR.Engine.Tests.Manual;

/// <summary>
/// Makes a page of docs/recovery/by-hand from a section of the runbook. A runbook is for one deployment. The reader of
/// the manual has another one, so the page also says under which conditions its steps apply.
/// </summary>
internal static partial class ByHandPage
{
    private const string Origin = "<!-- Generated: edit Evidence/Runbook/Templates. -->";

    private const string SingleFile = "single-server.md";

    private const string Purpose =
        "These pages are for the day when the module is not available. Otherwise [use the module](../README.md): "
        + "it checks more before it stops anything, and it can resume and roll back.";

    private const string Hosts =
        "They have the hosts of the [example deployment](../../reference/topology.md#a-complete-file), "
            + "with the paths of RHEL 9. "
        + "`Export-DrRunbook ./runbook` prints them for your deployment, and for each site. "
        + "Keep that copy outside both sites.";

    private const string OneHost =
        "This is an example: one host with Debian's paths, and a mounted repository. "
        + "`Export-DrRunbook ./runbook` prints the commands for your hosts.";

    // Long procedures that several disasters share have pages of their own.
    private static readonly (string Title, string File)[] s_shared =
        [("Restore the configuration", "restore-configuration.md"), ("Bootstrap etcd", "bootstrap-etcd.md")];

    /// <summary>The pages by file name. Of the sites, only the first is lost.</summary>
    public static IReadOnlyDictionary<string, string> All(RunbookFacts facts, RunbookFacts single)
    {
        var sections = RunbookPage.Of(facts).DistinctBy(section => section.Source.Title).ToList();
        var pages = sections.ToDictionary(FileOf, one => Of(one.Source.Title, WithLinks(one.Source.Text), one.Values));
        foreach (var (title, file) in s_shared)
        {
            pages[file] = Of(title, Shared(title), new(facts) { LostNote = " (only the new hosts)" });
        }

        pages[SingleFile] = OfSingleServer(single);
        pages["README.md"] = Index(sections, facts);
        return pages;
    }

    private static string Shared(string heading) => Procedure.Shared(heading, RunbookLayout.Cluster);

    // All sections are on one page, so a link to another one leads to its heading.
    private static string OfSingleServer(RunbookFacts facts)
    {
        var sections = RunbookPage.Of(facts);
        var text = string.Concat(
            from section in sections
            let body = WithSentences(section.Source.Text, section.Values).Template
            select $"\n## {section.Title}\n\n{Checkbox().Replace(Fill(body, section.Values), "$1.")}");
        return $"""
            {Origin}
            # A single server: by hand

            Read [how to type the commands](README.md#how-to-type-the-commands) first. {OneHost}

            {string.Join('\n', sections.Select(section => $"- [{section.Title}]({Anchor(section)})"))}
            {sections.Aggregate(text, (all, section) => all.Replace($"({section.Name}.md)", $"({Anchor(section)})"))}
            """;

        static string Anchor(RunbookPage section) => $"#{section.Title.ToLowerInvariant().Replace(' ', '-')}";
    }

    private static string WithLinks(string template) => s_shared.Aggregate(template, (text, shared) => text.Replace(
        Shared(shared.Title),
        $"### {shared.Title}\n\nDo [all of these steps]({shared.File}), and then continue here.",
        StringComparison.Ordinal));

    private static string FileOf(RunbookPage section) =>
        section.Values.Site is null ? $"{section.Name}.md" : "site-lost.md";

    private static string Index(List<RunbookPage> sections, RunbookFacts facts) =>
        $"""
        {Origin}
        # Recovery by hand

        {Purpose}

        {Hosts}

        {string.Join('\n', sections.Select(section => $"- [{section.Source.Title}]({FileOf(section)})"))}

        For one PostgreSQL server without Patroni, [all procedures are on one page]({SingleFile}).

        ## How to type the commands

        {Fill(Shared("How to type the commands"), new RunbookValues(facts))}
        Where a block is "shown for" one host, put in the names and addresses that are right for each of the others.

        """;

    private static string Of(string title, string template, RunbookValues values)
    {
        var (explained, assumptions) = WithSentences(SymptomLine().Replace(template, ""), values);
        var text = Checkbox().Replace(Fill(explained, values), "$1.");
        var assumed = assumptions.Count == 0 ? "" : $" It assumes: {string.Join("; ", assumptions)}.";
        return $"""
            {Origin}
            # {title}: by hand

            Read [how to type the commands](README.md) first. This is an example.{assumed}

            {Blocks().Replace(text, run => Merged(run, values.Facts))}
            """;
    }

    private static string Fill(string template, RunbookValues values) =>
        new RunbookTemplate(values, new HashSet<string>()).Fill(template, section: 0);

    // A condition around whole steps becomes the first sentence of each. One within a step changes its commands, and
    // is returned as an assumption of the page.
    private static (string Template, List<string> Assumptions) WithSentences(string template, RunbookValues values)
    {
        values = values with { Host = values.Facts.Hosts.MaxBy(host => host.Etcd is not null) };
        var (lines, open, assumed) = (new List<string>(), new List<string?>(), new List<string>());
        foreach (var line in template.Split('\n'))
        {
            lines.Add(line);
            if (line is ['{', '{', 'i', 'f', ' ', .. var condition, '}', '}'])
            {
                open.Add(condition);
                assumed.Add(condition);
            }
            else if (line is "{{else}}" or "{{end}}")
            {
                open[^1] = null;
                open.RemoveRange(open.Count - 1, line == "{{end}}" ? 1 : 0);
            }
            else if (line.StartsWith("### ", StringComparison.Ordinal) && open.Count > 0 && !open.Contains(null))
            {
                lines.AddRange(["", $"*Only if {string.Join(" and ", open)}.*"]);
                assumed.RemoveAll(open.Contains);
            }
        }

        var clauses = assumed.Distinct().Select(name => values.Of(name) is [] ? Negated(name) : name);
        return (string.Join('\n', lines), [.. clauses]);
    }

    private static string Negated(string condition) => condition switch
    {
        "the repository needs keys" => "the repository needs no access key",
        "the repository has copies" => "the repository has no copies of the archives",
        "the repository has a host" => "the repository has no host",
        "the login to etcd is by certificate" => "you log in to etcd with a password",
        _ => throw new ArgumentException($"Write the opposite of '{condition}' here.", nameof(condition)),
    };

    // The runbook repeats a block for each host that has other names and addresses in it. The manual shows the first.
    private static string Merged(Match run, RunbookFacts facts)
    {
        var own = string.Join('|', facts.Topology.Nodes
            .SelectMany(node => new[] { node.Name, node.Address }).Select(Regex.Escape));
        var blocks = run.Groups["hosts"].Captures.Select((hosts, index) => (
            Hosts: hosts.Value,
            Note: run.Groups["note"].Captures[index].Value,
            Commands: run.Groups["commands"].Captures[index].Value));
        return string.Concat(
            from block in blocks
            group block by (block.Note, Regex.Replace(block.Commands, $@"{own}|[\s\\]", "")) into alike
            let first = alike.First()
            let shown = alike.Count() == 1 ? "" : $", shown for {first.Hosts}"
            let label = $"# On {string.Join(", ", alike.Select(block => block.Hosts))}{first.Note}{shown}:"
            select $"```sh\n{PaperLine.Comment(label)}\n{first.Commands}```\n\n").TrimEnd('\n');
    }

    [GeneratedRegex(@"^\*\*You (see|do):\*\* .+$", RegexOptions.Multiline)]
    private static partial Regex SymptomLine();

    [GeneratedRegex(@"☐ 0\.(\d+)")]
    private static partial Regex Checkbox();

    [GeneratedRegex(@"(?:```sh\n# On (?<hosts>[^(:\n]+?)(?<note>(?: \(.+\))?):\n"
        + @"(?<commands>(?:[^`\n].*\n)+)```(?:\n\n(?=```sh))?)+")]
    private static partial Regex Blocks();
}
