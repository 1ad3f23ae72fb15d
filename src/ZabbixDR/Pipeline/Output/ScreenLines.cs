using System.Text;
using System.Text.RegularExpressions;

namespace ZabbixDR.Pipeline.Output;

/// <summary>
/// Lines for a screen. They break between words, and within a command only if it is longer than a line.
/// </summary>
/// <param name="columns">The width of the screen.</param>
internal sealed partial class ScreenLines(int columns)
{
    // PowerShell leaves the last column of the console empty.
    private readonly int _width = columns - 1;
    private readonly StringBuilder _text = new();
    private int _column;

    /// <summary>The length of a text without its colours.</summary>
    public static int Length(string text) => Colour().Replace(text, "").Length;

    /// <summary>The lines of a text.</summary>
    public static string[] Split(string text) => text.ReplaceLineEndings("\n").Split('\n');

    /// <summary>The room that the current line has for a text that begins at a column, or as soon as it can.</summary>
    public int RoomAt(int column) => _width - Next(column);

    /// <summary>Adds a text.</summary>
    /// <param name="text">The text. It can have several lines.</param>
    /// <param name="column">Where it begins, if the current line is not yet longer.</param>
    /// <param name="indent">Where its further lines begin.</param>
    public void Add(string text, int column, int indent)
    {
        var lines = Split(text);
        AddLine(lines[0].TrimEnd(), Next(column), indent);
        foreach (var line in lines.Skip(1))
        {
            Break();
            AddLine(line.TrimEnd(), indent, indent);
        }
    }

    /// <summary>Begins a new line.</summary>
    public void Break()
    {
        _text.Append('\n');
        _column = 0;
    }

    /// <inheritdoc/>
    public override string ToString() => _text.ToString();

    private int Next(int column) => _column == 0 ? column : Math.Max(column, _column + 1);

    private void AddLine(string line, int column, int indent)
    {
        var pieces = CommandOrWord().Matches(line).Select(match => match.Value).SelectMany(
            piece => Length(piece.TrimStart()) > _width ? Word().Matches(piece).Select(word => word.Value) : [piece]);
        foreach (var piece in pieces)
        {
            var word = piece.TrimStart();
            var (start, length) = (column + piece.Length - word.Length, Length(word));
            if (start + length > _width)
            {
                if (_column > 0)
                {
                    Break();
                }

                // A long path or command moves to the left as far as it must.
                start = Math.Max(0, Math.Min(indent, _width - length));
            }

            _text.Append(' ', start - _column).Append(word);
            column = _column = start + length;
        }
    }

    // A command reaches from its name to the end of its clause.
    [GeneratedRegex(@"\s*(?:\(?[A-Z][a-z]+-[A-Z][a-z].*?(?:[.,;:](?=\s)|\z)|\S+)")]
    private static partial Regex CommandOrWord();

    [GeneratedRegex(@"\s*\S+")]
    private static partial Regex Word();

    [GeneratedRegex(@"\x1B\[[0-9;]*m")]
    private static partial Regex Colour();
}
