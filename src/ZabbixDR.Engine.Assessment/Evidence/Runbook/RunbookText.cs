using System.Text;
using System.Text.RegularExpressions;
using ZabbixDR.Engine.Configuration.Layout;
using ZabbixDR.Engine.Configuration.Packages;
using ZabbixDR.Engine.Runs;
using static ZabbixDR.Engine.Evidence.Runbook.RunbookTemplate;

namespace ZabbixDR.Engine.Evidence.Runbook;

/// <summary>A runbook as Markdown.</summary>
/// <param name="Pages">The texts by name, the cover first.</param>
/// <param name="Gaps">The hosts for which commands are missing, each with the reason.</param>
internal sealed partial record RunbookText(IReadOnlyList<(string Name, string Text)> Pages, IReadOnlyList<string> Gaps)
{
    /// <summary>Writes it.</summary>
    public static RunbookText Of(RunbookFacts facts, DateTimeOffset now)
    {
        var (pages, unknown) = (RunbookPage.Of(facts), new HashSet<string>());
        var sections = pages.Select(page => (page.Name, Section(page, pages, unknown))).ToList();
        List<string> gaps =
        [
            .. facts.Hosts.Where(host => unknown.Contains(host.Node.Name)).Select(host =>
                $"Commands for {host.Node.Name} are missing. "
                + (host.Failure ?? "They need a setting that neither the hosts nor the topology gave.")),
        ];
        return new RunbookText([("README", Cover(facts, pages, gaps, now)), .. sections], gaps);
    }

    // Paper has no links, so one to another section gets its number.
    private static string Section(RunbookPage page, IReadOnlyList<RunbookPage> pages, ISet<string> unknown)
    {
        var text = Link().Replace(page.Source.Text, link =>
            pages.FirstOrDefault(other => $"{other.Name}.md" == link.Groups["file"].Value) is { } target
                ? $"[{link.Groups["text"]}]({target.Name}.md) (section {target.Number})"
                : link.Groups["text"].Value);
        return $"# {page.Number}. {Escape(page.Title)}\n\n"
            + new RunbookTemplate(page.Values, unknown).Fill(text, page.Number);
    }

    private static string Cover(
        RunbookFacts facts, IReadOnlyList<RunbookPage> pages, List<string> gaps, DateTimeOffset now)
    {
        var (text, layout) = (new StringBuilder(), RunbookLayout.Of(facts.Topology));
        var away = layout.HasSites ? "outside both sites" : "away from these hosts";
        var time = now.UtcDateTime.ToString("yyyy-MM-dd HH:mm 'UTC'", CultureInfo.InvariantCulture);
        Line($"# Recovery of {Escape(facts.Topology.Name)}\n");
        Line($"Made on {time} by {Escape(RunIdentity.Operator)}. Export it again after each change of hosts, "
            + $"addresses or versions, and keep a printed copy {away}.\n");
        gaps.ForEach(gap => Line($"**Incomplete:** {Escape(gap)}\n"));
        Line("## What has happened?\n\n| you see | section |\n|---|---|");
        foreach (var page in pages)
        {
            Line($"| {page.Source.Symptom} | [{page.Number}. {Escape(page.Title)}]({page.Name}.md) |");
        }

        Line("\n## Hosts\n");
        Line($"| {string.Join(" | ", Row("host", "site", "address", "roles", "service"))} |");
        Line($"|{string.Join('|', Row("---", "---", "---", "---", "---"))}|");
        foreach (var (node, paths) in facts.Hosts)
        {
            var units = string.Join(", ", node.Roles.Select(role => paths?.UnitOf(role)).OfType<string>());
            var cells = Row(node.Name, node.Site, node.Address, string.Join(", ", node.Roles), units);
            Line($"| {string.Join(" | ", cells.Select(Escape))} |");
        }

        Line("\n## Where things are\n");
        foreach (var (thing, place) in Places(facts, layout))
        {
            Line($"- **{Escape(thing)}:** {Escape(place)}");
        }

        Line("\n## What a new host needs\n\nNo backup brings these back. The list is from the newest archive. "
            + "The programs of a host's own services are always required.\n");
        foreach (var same in facts.Hosts.GroupBy(NeedsOf, host => host.Node.Name))
        {
            Line($"- **{Escape(string.Join(", ", same))}:**{same.Key}");
        }

        foreach (var same in facts.Hosts.GroupBy(host => PackageList.Of(host.Archived).Command, host => host.Node.Name)
            .Where(same => same.Key is not null))
        {
            var label = PaperLine.Comment($"# On {string.Join(", ", same)} (only a new host):");
            Line($"\n```sh\n{label}\n{same.Key}\n```");
        }

        const string Rules = "How to type the commands";
        var template = new RunbookTemplate(new RunbookValues(facts), new HashSet<string>());
        Line($"\n## {Rules}\n\n{template.Fill(Procedure.Shared(Rules, layout), 0)}");
        Line("## People\n\n| who | telephone |\n|---|---|");
        Line("| Database | |\n| Network, power | |\n| Storage, backups | |\n| Who decides what may be lost | |");
        return text.ToString();

        void Line(string line) => text.Append(line).Append('\n');

        string[] Row(string host, string site, params string[] rest) =>
            layout.HasSites ? [host, site, .. rest] : [host, .. rest];
    }

    private static string NeedsOf(RunbookHost host)
    {
        if (host.Archived is not { Facts: { } facts } node)
        {
            var why = Escape(host.ArchiveFailure ?? "Run Backup-DrConfiguration.");
            return $" not known. {why} Then export the runbook again.";
        }

        var needs = HostNeed.Of(node).ToLookup(need => need.IsRequired, need => $"{need}");
        var packages = PackageList.Of(node);
        return $" {Escape(facts.System)}" + Item("Versions", packages.Versions)
            + Item("Required", needs[true]) + Item("Also in use", needs[false])
            + string.Concat(packages.Notes.Select(note => $"\n  - {Escape(note)}"));

        static string Item(string title, IEnumerable<string> things) =>
            string.Join(", ", things.Order(StringComparer.Ordinal)) is [_, ..] list
                ? $"\n  - {title}: {Escape(list)}"
                : "";
    }

    // Only the places of secrets are known here, never the secrets.
    private static IEnumerable<(string Thing, string Place)> Places(RunbookFacts facts, RunbookLayout layout)
    {
        var topology = facts.Topology;
        foreach (var repository in topology.PgBackRest?.Repositories ?? [])
        {
            yield return ($"Backups of PostgreSQL, repository {repository.Number}", RunbookFacts.Describe(repository));
            if (repository.CipherPass is { } pass)
            {
                yield return ($"Passphrase of repository {repository.Number}", $"{pass}");
            }
        }

        yield return ("Configuration archives", facts.Archives);
        if (topology.Configuration?.Key is { } key)
        {
            yield return ("Key of the configuration archives", $"{key}");
        }

        if (topology.Etcd is { } etcd)
        {
            var copies = etcd.SnapshotCopies.Count == 0
                ? ""
                : $", and {etcd.SnapshotNodeDirectory} on {string.Join(", ", etcd.SnapshotCopies)}";
            yield return ("Snapshots of etcd", $"{etcd.SnapshotDirectory} on the management host{copies}");
            if (etcd.Password is { } password)
            {
                yield return ($"Password of {etcd.User} in etcd", $"{password}");
            }
        }

        foreach (var site in topology.Sites.Where(site => site.Frontend is not null))
        {
            yield return (layout.HasSites ? $"Frontend of site {site.Name}" : "Frontend", $"{site.Frontend}");
        }
    }

    [GeneratedRegex(@"\[(?<text>[^\[\]\n]+)\]\((?<file>[^#)\s]*)[^)\s]*\)")]
    private static partial Regex Link();
}
