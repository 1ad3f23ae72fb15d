using System.Management.Automation.Host;
using ZabbixDR.Engine.Nodes;

namespace ZabbixDR.Pipeline.Output;

/// <summary>Lays out a question: its headline, then its parts with their labels.</summary>
internal static class QuestionText
{
    private const int Indent = 10;
    private const int FewestLines = 2;
    private const string Cut = " …";

    // The empty line above a prompt, and two lines of choices.
    private const int PromptRows = 3;

    /// <summary>All of it, without the closing question.</summary>
    /// <param name="columns">The width of the screen; <see cref="int.MaxValue"/> for a log.</param>
    public static string Whole(UserQuestion question, int columns) => string.Join(
        '\n',
        question.Parts.SelectMany(part => Lines(part, columns, int.MaxValue))
            .Prepend(Terminal.Wrap(question.Text, columns)));

    /// <summary>The parts and the closing question, cut so that the whole prompt fits on the screen.</summary>
    public static string OnOneScreen(UserQuestion question, Size screen)
    {
        var closing = Terminal.Wrap(question.Question, screen.Width);
        var frame = ScreenLines.Split($"{Terminal.Wrap(question.Text, screen.Width)}\n{closing}").Length;
        var parts = question.Parts;
        var shown = parts.Select(part => Lines(part, screen.Width, int.MaxValue)).ToList();
        var limits = shown.ConvertAll(lines => lines.Count);
        while (shown.Sum(lines => lines.Count) > screen.Height - PromptRows - frame
            && limits.Exists(limit => limit > FewestLines))
        {
            var index = Enumerable.Range(0, parts.Count).Where(at => limits[at] > FewestLines)
                .MaxBy(at => limits[at] - parts[at].Lines);
            shown[index] = Lines(parts[index], screen.Width, --limits[index]);
        }

        return string.Join('\n', shown.SelectMany(lines => lines).Append(closing));
    }

    // A list first loses the ends of its long items, then its last items.
    private static List<string> Lines(QuestionPart part, int columns, int limit)
    {
        var items = part.Items;
        List<string> lines = [.. items.SelectMany(item => Wrap(item, columns))];
        if (lines.Count > limit && items.Count == 1)
        {
            lines = Shorten(items[0], columns, limit);
        }
        else if (lines.Count > limit)
        {
            var count = items.Count > limit ? limit - 1 : items.Count;
            lines = [.. items.Take(count).SelectMany(item => Shorten(item, columns, 1))];
            lines.AddRange(count < items.Count ? Wrap($"and {items.Count - count} more: see Details", columns) : []);
        }

        return [.. lines.Select((line, index) => index == 0 ? $"{part.Label}:".PadRight(Indent) + line.Trim() : line)];
    }

    private static List<string> Shorten(string item, int columns, int limit)
    {
        if (Wrap(item, columns) is var whole && whole.Length <= limit)
        {
            return [.. whole];
        }

        List<string> lines = [.. Wrap(item, columns - Cut.Length).Take(limit)];
        lines[^1] += Cut;
        return lines;
    }

    // The first line keeps room for the label, also if a long word follows.
    private static string[] Wrap(string item, int columns)
    {
        var lines = new ScreenLines(columns);
        lines.Add(new string('_', Indent - 1), 0, 0);
        lines.Add(item, Indent, Indent + 2);
        return ScreenLines.Split(new string(' ', Indent - 1) + lines.ToString()[(Indent - 1)..]);
    }
}
