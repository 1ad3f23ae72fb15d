using YamlDotNet.Core;
using YamlDotNet.Core.Events;
using YamlDotNet.RepresentationModel;

namespace ZabbixDR.Engine.Yaml;

/// <summary>
/// Rejects text that would crash YamlDotNet. A megabyte of brackets, or a key that contains itself through an alias,
/// would end the process by a stack overflow. Only YamlDotNet's parser, which does not recurse, reads text before this
/// check.
/// </summary>
internal static partial class YamlShape
{
    private const int DepthLimit = 64;

    /// <summary>Checks and loads the text.</summary>
    /// <exception cref="YamlException">
    /// The text is invalid. Other exceptions of YamlDotNet are converted to this one.
    /// </exception>
    public static YamlStream Load(string text)
    {
        Require(text);
        try
        {
            var stream = new YamlStream();
            stream.Load(new StringReader(text));
            return stream;
        }
        catch (Exception error) when (error is not YamlException)
        {
            throw new YamlException(Mark.Empty, Mark.Empty, error.Message, error);
        }
    }

    /// <summary>Checks the text.</summary>
    /// <exception cref="YamlException">
    /// The text is not YAML, is nested too deeply, or has a key that is not a scalar.
    /// </exception>
    public static void Require(string text)
    {
        var parser = new Parser(new StringReader(text));
        var open = new Stack<Collection>();
        var anchors = new HashSet<AnchorName>();
        while (Next(parser, text))
        {
            anchors.Add((parser.Current as NodeEvent)?.Anchor ?? default);
            switch (parser.Current)
            {
                case AnchorAlias alias when !anchors.Contains(alias.Value):
                    throw new YamlException(
                        alias.Start, alias.End, $"*{alias.Value} names no anchor. If it is a value, put it in quotes.");
                case MappingStart or SequenceStart:
                    Place(open, parser.Current);
                    open.Push(new Collection { AtKey = parser.Current is MappingStart ? true : null });
                    if (open.Count > DepthLimit)
                    {
                        var message = $"more than {DepthLimit} levels are nested.";
                        throw new YamlException(parser.Current.Start, parser.Current.End, message);
                    }

                    break;
                case MappingEnd or SequenceEnd:
                    open.Pop();
                    break;
                case Scalar or AnchorAlias:
                    Place(open, parser.Current);
                    break;
            }
        }
    }

    // YamlDotNet's scanner throws various exceptions for unexpected text, such as an unclosed brace.
    private static bool Next(Parser parser, string text)
    {
        try
        {
            return parser.MoveNext();
        }
        catch (YamlException error) when (error.Message.Contains(" tab ", StringComparison.Ordinal)
            && IndentingTab(text, Math.Max(error.Start.Line, parser.Current?.End.Line ?? 1)) is { } tab)
        {
            throw new YamlException(tab, tab, "this line is indented with a tab. Use spaces.", error);
        }
        catch (Exception error) when (NoBreakSpace(text) is { } space)
        {
            throw new YamlException(space, space, "this is a no-break space (U+00A0). Use an ordinary space.", error);
        }
        catch (YamlException error) when (error.Message.Contains("cannot start any token", StringComparison.Ordinal)
            && error.Start.Index < text.Length)
        {
            var message = text[(int)error.Start.Index..] is ['`', '`', '`', ..]
                ? "``` is a Markdown code fence. Remove these lines."
                : $"a key or value cannot begin with '{text[(int)error.Start.Index]}'. Put it in quotes.";
            throw new YamlException(error.Start, error.End, message, error);
        }
        catch (Exception error) when (error is not YamlException)
        {
            var last = parser.Current?.End ?? Mark.Empty;
            const string Message =
                "the text after this position cannot be read. Check for an unclosed bracket, brace or quote.";
            throw new YamlException(last, last, Message, error);
        }
    }

    // YamlDotNet reports a tab at the beginning of the text, or of the value before it.
    private static Mark? IndentingTab(string text, long fromLine) =>
        text.Split('\n').Select((line, index) => (Line: index + 1, Content: line.TrimStart(' '), line.Length))
            .Where(one => one.Line >= fromLine && one.Content.StartsWith('\t'))
            .Select(one => (Mark?)new Mark(0, one.Line, one.Length - one.Content.Length + 1)).FirstOrDefault();

    // Text from a web page has them in the indentation, or after a key's colon or a list's dash. YAML reads a letter.
    private static Mark? NoBreakSpace(string text) =>
        text.Split('\n').Select((line, index) => (Line: index + 1, Match: BeforeNoBreakSpace().Match(line)))
            .Where(one => one.Match.Success)
            .Select(one => (Mark?)new Mark(0, one.Line, one.Match.Length)).FirstOrDefault();

    [GeneratedRegex(@"\A[ -]*(?:[\w.-]+:)?\u00A0")]
    private static partial Regex BeforeNoBreakSpace();

    private static void Place(Stack<Collection> open, ParsingEvent node)
    {
        if (!open.TryPeek(out var parent) || parent.AtKey is not { } atKey)
        {
            return;
        }

        if (atKey && node is not Scalar)
        {
            throw new YamlException(node.Start, node.End, "a key must be a word.");
        }

        parent.AtKey = !atKey;
    }

    private sealed class Collection
    {
        /// <summary>Whether the next node is a key; null for a list.</summary>
        public bool? AtKey { get; set; }
    }
}
