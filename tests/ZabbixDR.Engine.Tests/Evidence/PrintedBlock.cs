using System.Text.RegularExpressions;

namespace ZabbixDR.Engine.Tests.Evidence;

/// <summary>A block of commands in an exported runbook, read as its first page tells a person to.</summary>
/// <param name="Step">The heading above it, without the number.</param>
/// <param name="Hosts">The hosts that it names.</param>
/// <param name="Note">Which of them are meant; empty for all.</param>
/// <param name="Commands">Its commands.</param>
internal sealed partial record PrintedBlock(
    string Step, IReadOnlyList<string> Hosts, string Note, IReadOnlyList<PrintedBlock.Command> Commands)
{
    /// <summary>All blocks of a page.</summary>
    public static IEnumerable<PrintedBlock> In(string page) =>
        from block in Block().Matches(page)
        let step = Heading().Matches(page[..block.Index])[^1].Groups[1].Value
        let text = block.Groups[1].Value.Replace("\n#   ", " ", StringComparison.Ordinal)
        let label = Label().Match(text)
        let commands = CommandText().Matches(text[label.Length..]).Select(command => new Command(
            command.Groups["text"].Value, [.. command.Groups["comment"].Captures.Select(comment => comment.Value)]))
        select new PrintedBlock(
            step,
            label.Groups["hosts"].Value.Split(", ", StringSplitOptions.RemoveEmptyEntries),
            label.Groups["note"].Value,
            [.. commands]);

    [GeneratedRegex("^```sh\n(.*?\n)```$", RegexOptions.Multiline | RegexOptions.Singleline)]
    private static partial Regex Block();

    [GeneratedRegex(@"^##+ (?:☐ [\d.]+ )?(.+)$", RegexOptions.Multiline)]
    private static partial Regex Heading();

    [GeneratedRegex(@"\A# On (?<hosts>[^(\n]+?)(?: \((?<note>.+)\))?:\n")]
    private static partial Regex Label();

    [GeneratedRegex(@"(?<text>(?:.*\\\n)*.+)\n(?:# (?<comment>.+)\n)*")]
    private static partial Regex CommandText();

    /// <summary>A command with its continuation lines, and the comments below it.</summary>
    internal sealed record Command(string Text, IReadOnlyList<string> Comments)
    {
        /// <summary>What follows a word such as Expect; null if no comment begins with it.</summary>
        public string? After(string word) => Comments
            .FirstOrDefault(line => line.StartsWith($"{word}: ", StringComparison.Ordinal))?[(word.Length + 2)..];
    }
}
