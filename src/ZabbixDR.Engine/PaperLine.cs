namespace ZabbixDR.Engine;

/// <summary>Breaks lines so that they fit on paper, and are the same to a shell when typed as printed.</summary>
internal static partial class PaperLine
{
    /// <summary>What A4 and Letter hold with the font and the margins of runbook.css.</summary>
    public const int Width = 88;

    /// <summary>Breaks a comment between words. The lines after the first are indented.</summary>
    public static string Comment(string text) =>
        string.Join("\n#   ", CommentLine().Matches(text).Select(line => line.Value.TrimEnd()));

    /// <summary>Breaks a command with backslashes: between words, and within one that is longer than a line.</summary>
    public static string Command(string text, int width = Width)
    {
        if (text.Length <= width)
        {
            return text;
        }

        var (result, column) = (new StringBuilder(), 0);
        foreach (var word in Word().Matches(text).Select(word => word.Value))
        {
            var space = column switch
            {
                0 => "",
                _ when column + " ".Length + word.Length + " \\".Length <= width => " ",
                _ => " \\\n  ",
            };
            column = space.Length > 1 ? "  ".Length : column + space.Length;
            result.Append(space);
            Append(word);
        }

        return result.ToString();

        // A list breaks after a comma. Within single quotes a backslash is text, so they are closed for the break.
        void Append(string word)
        {
            var (quote, isEscaped) = (' ', false);
            var isLong = column + word.Length + " \\".Length > width;
            foreach (var letter in word)
            {
                var limit = result is [.., ','] ? width * 2 / 3 : width - "''\\ ".Length;
                if (isLong && !isEscaped && column >= limit)
                {
                    result.Append(quote == '\'' ? "'\\\n'" : "\\\n");
                    column = quote == '\'' ? 1 : 0;
                }

                result.Append(letter);
                column++;
                if (!isEscaped && letter is '\'' or '"' && (quote == ' ' || quote == letter))
                {
                    quote = quote == ' ' ? letter : ' ';
                }

                isEscaped = !isEscaped && letter == '\\' && quote != '\'';
            }
        }
    }

    // 84 is the width without the indentation.
    [GeneratedRegex(@".{1,84}(?: |$)|.{84}")]
    private static partial Regex CommentLine();

    [GeneratedRegex("""(?:'[^']*'|"(?:[^"\\]|\\.)*"|\\.|\$\([^ ()]+ [^ ()]+\)|[^ ])+""")]
    private static partial Regex Word();
}
