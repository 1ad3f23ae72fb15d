using YamlDotNet.Core;
using YamlDotNet.Core.Events;
using Comment = YamlDotNet.Core.Tokens.Comment;

namespace ZabbixDR.Engine.Yaml;

/// <summary>Sets one key in a YAML text. All other text stays as it is, and so does each comment.</summary>
internal static class YamlEdit
{
    /// <param name="text">A valid document whose root is a mapping.</param>
    /// <param name="path">The keys from the root. All but the last one must exist, and hold mappings.</param>
    /// <param name="value">The value, as YAML on one line.</param>
    /// <returns>The new text; null if the path leads through something else, such as an alias.</returns>
    public static string? Set(string text, IReadOnlyList<string> path, string value)
    {
        if (Find(text, path.SkipLast(1)) is not { Entries: { } entries } parent)
        {
            return null;
        }

        var newLine = text.Contains("\r\n", StringComparison.Ordinal) ? "\r\n" : "\n";
        var indent = newLine + new string(' ', entries is [var first, ..] ? (int)first.Key.Start.Column - 1 : 0);
        if (entries.Find(entry => entry.Key.Value == path[^1]) is { } old)
        {
            var start = (int)old.Key.End.Index;
            var end = Math.Max(old.Value.End, text.IndexOf(':', start) + 1);
            var comments = string.Concat(CommentsIn(text, start, end).Select(comment => indent + comment));
            var replaced = $"{text[..start]}: {value}{text[end..]}";
            return replaced.Insert(EndOfLine(replaced, start), comments);
        }

        var line = $"{path[^1]}: {value}";
        return parent.Brace is { } brace
            ? text.Insert(brace + 1, entries.Count == 0 ? $" {line} " : $" {line},")
            : text.Insert(EndOfLine(text, parent.End), indent + line);
    }

    public static bool Has(string text, IEnumerable<string> path) => Find(text, path) is not null;

    private static int EndOfLine(string text, int from) =>
        text.IndexOfAny(['\r', '\n'], from) is >= 0 and var end ? end : text.Length;

    private static IEnumerable<string> CommentsIn(string text, int start, int end)
    {
        var scanner = new Scanner(new StringReader(text), skipComments: false);
        while (scanner.MoveNext())
        {
            if (scanner.Current is Comment comment && comment.Start.Index >= start && comment.Start.Index < end)
            {
                yield return text[(int)comment.Start.Index..EndOfLine(text, (int)comment.Start.Index)];
            }
        }
    }

    private static Node? Find(string text, IEnumerable<string> path)
    {
        var parser = new Parser(new StringReader(text));
        parser.Consume<StreamStart>();
        parser.Consume<DocumentStart>();
        return path.Aggregate<string, Node?>(
            Read(text, parser), (node, key) => node?.Entries?.Find(entry => entry.Key.Value == key)?.Value);
    }

    // The end of a block is reported at the next token, after the comments that belong to that one.
    private static Node Read(string text, Parser parser)
    {
        var start = parser.Consume<ParsingEvent>();
        if (start is not (MappingStart or SequenceStart))
        {
            return new(text.AsSpan(0, (int)start.End.Index).TrimEnd().Length);
        }

        var (entries, end) = (new List<Entry>(), 0);
        while (parser.Current is not (MappingEnd or SequenceEnd))
        {
            var key = start is MappingStart ? parser.Consume<Scalar>() : null;
            var value = Read(text, parser);
            entries.AddRange(key is null ? [] : [new Entry(key, value)]);
            end = value.End;
        }

        var close = (int)parser.Consume<ParsingEvent>().Start.Index;
        var isFlow = start is MappingStart { Style: MappingStyle.Flow } or SequenceStart { Style: SequenceStyle.Flow };
        return new(isFlow ? close + 1 : end)
        {
            Entries = start is MappingStart ? entries : null,
            Brace = isFlow ? text.IndexOfAny(['{', '['], (int)start.Start.Index) : null,
        };
    }

    /// <param name="End">The index after its last character.</param>
    private sealed record Node(int End)
    {
        /// <summary>Null unless it is a mapping.</summary>
        public List<Entry>? Entries { get; init; }

        /// <summary>The index of its opening brace; null for the block style.</summary>
        public int? Brace { get; init; }
    }

    private sealed record Entry(Scalar Key, Node Value);
}
