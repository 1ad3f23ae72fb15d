using System.Text.RegularExpressions;

namespace ZabbixDR.Engine.Evidence.Runbook;

/// <summary>Fills a deployment's values into a template. docs/development/architecture.md has the notation.</summary>
/// <param name="gaps">Receives the names of hosts for which a value is not known.</param>
internal sealed partial class RunbookTemplate(RunbookValues values, ISet<string> gaps)
{
    private const string Fence = "```";

    /// <summary>Fills the text in, and numbers its steps. A step that concerns no host is left out.</summary>
    /// <param name="text">Markdown.</param>
    /// <param name="section">The number of the section.</param>
    public string Fill(string text, int section)
    {
        var step = 0;
        var parts = Heading().Split(Choose(text, values)).Select(FillPart)
            .Select(part => part is ['#', '#', '#', .. var rest] ? $"### ☐ {section}.{++step}{rest}" : part);
        return EmptyLines().Replace(string.Concat(parts), "\n\n").Trim() + "\n";
    }

    /// <summary>Makes text safe for Markdown: none of it becomes markup.</summary>
    public static string Escape(string text) => Special().Replace(OneLine(text), @"\$0");

    // Prose and blocks of commands alternate.
    private string FillPart(string part)
    {
        var pieces = Block().Split(part)
            .Select((piece, index) => index % 2 == 0 ? FillProse(piece) : FillBlock(piece)).ToList();
        var blocks = pieces.Where((_, index) => index % 2 == 1).ToList();
        return blocks.Count > 0 && blocks.TrueForAll(block => block.Length == 0) ? "" : string.Concat(pieces);
    }

    // A sentence about something that the deployment does not have is left out.
    private string FillProse(string text) => Sentence().Replace(text, sentence =>
        ValuesIn(sentence.Value, values).All(value => value is [_, ..]) ? Replace(sentence.Value, values, Prose) : "");

    // Hosts with the same commands share a block.
    private string FillBlock(string block)
    {
        var label = Label().Match(block);
        var group = label.Groups["group"].Value;
        var hosts = values.Hosts(group)?.ToList() ?? throw new ArgumentException($"No hosts: {block}", nameof(block));
        var isLost = group.Split(' ')[0] is "lost" or "missing";
        var note = label.Groups["note"].Value + (isLost ? values.LostNote : "");
        note = note is " (one of them)" or " (only the primary)" && hosts.Count == 1 ? "" : note;
        var texts = hosts.GroupBy(host => Commands(block[label.Length..], host), host => host.Node.Name)
            .Where(same => same.Key != "")
            .Select(same => same.Key is null
                ? $"**No commands for {Prose([.. same])}: the settings are not known.**"
                : $"{Fence}sh\n{PaperLine.Comment($"# On {string.Join(", ", same)}{note}:")}\n{same.Key}\n{Fence}");
        return string.Join("\n\n", texts);
    }

    // A command for something that the deployment does not have is left out, together with its comments.
    private string? Commands(string text, RunbookHost host)
    {
        var here = values with { Host = host };
        var commands = Command().Matches(Choose(text, here)).Select(command => command.Value).ToList();
        if (commands.SelectMany(command => ValuesIn(command, here)).Contains(null))
        {
            gaps.Add(host.Node.Name);
            return null;
        }

        var lines = commands.Where(command => ValuesIn(command, here).All(value => value!.Count > 0))
            .SelectMany(command => command.Split('\n'))
            .Select(line => line.StartsWith('#')
                ? PaperLine.Comment(Replace(line, here, words => OneLine(string.Join(", ", words))))
                : PaperLine.Command(Replace(line, here, words => ShellQuoting.Quote(words.Select(OneLine)))));
        return string.Join('\n', lines);
    }

    // Conditions within a block of commands depend on the host. They stay until the block is filled in.
    private static string Choose(string text, RunbookValues values)
    {
        var (kept, conditions, isInBlock) = (new List<string>(), new Stack<bool>(), false);
        foreach (var line in text.Split('\n'))
        {
            isInBlock ^= line.StartsWith(Fence, StringComparison.Ordinal);
            switch (isInBlock ? "" : line)
            {
                case ['{', '{', 'i', 'f', ' ', .. var name, '}', '}']:
                    conditions.Push(values.Of(name) is not []);
                    break;
                case "{{else}}":
                    conditions.Push(!conditions.Pop());
                    break;
                case "{{end}}":
                    conditions.Pop();
                    break;
                case var _ when !conditions.Contains(false):
                    kept.Add(line);
                    break;
            }
        }

        return string.Join('\n', kept);
    }

    private static IEnumerable<IReadOnlyList<string>?> ValuesIn(string text, RunbookValues values) =>
        Name().Matches(text).Select(name => values.Of(name.Groups[1].Value));

    private static string Replace(string text, RunbookValues values, Func<IReadOnlyList<string>, string> show) =>
        Name().Replace(text, name => show(values.Of(name.Groups[1].Value) ?? []));

    private static string Prose(IReadOnlyList<string> words) => Escape(string.Join(", ", words));

    private static string OneLine(string text) => SafeText.Of(text).ReplaceLineEndings(" ");

    [GeneratedRegex("^(?=##+ )", RegexOptions.Multiline)]
    private static partial Regex Heading();

    [GeneratedRegex("^```sh\n(.*?)\n```$", RegexOptions.Multiline | RegexOptions.Singleline)]
    private static partial Regex Block();

    [GeneratedRegex(@"\A# On \{\{(?<group>.+?)\}\}(?<note>.*):\n")]
    private static partial Regex Label();

    [GeneratedRegex("^[^#\n].*(?:\n#.*)*", RegexOptions.Multiline)]
    private static partial Regex Command();

    [GeneratedRegex(@".+?(?:\.(?= )|$)", RegexOptions.Multiline)]
    private static partial Regex Sentence();

    [GeneratedRegex(@"\{\{(.+?)\}\}")]
    private static partial Regex Name();

    [GeneratedRegex(@"\n{3,}")]
    private static partial Regex EmptyLines();

    [GeneratedRegex(@"[\\`*_<>\[\]|&#~]")]
    private static partial Regex Special();
}
