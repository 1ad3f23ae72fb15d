using System.Collections;

namespace ZabbixDR.Engine.Topology;

/// <summary>Writes nested mappings with comments, in block style.</summary>
/// <param name="folder">The folder to which paths below it are relative.</param>
/// <param name="notes">Comments, by key.</param>
internal sealed partial class YamlWriter(string folder, IReadOnlyDictionary<string, string> notes)
{
    private const int IndentWidth = 2;
    private readonly StringBuilder _text = new();
    private string _path = "";
    private int _depth;

    /// <summary>Writes a comment of one or more lines.</summary>
    public void Comment(string comment)
    {
        foreach (var line in comment.Split('\n'))
        {
            Line($"# {string.Concat(line.Where(letter => !char.IsControl(letter)))}");
        }
    }

    /// <summary>Writes a mapping. An empty one becomes <c>{}</c>.</summary>
    public void Section(string key, string? comment, Action content)
    {
        if (_depth == 0)
        {
            _text.Append('\n');
        }

        var outer = _path;
        _path = outer.Length == 0 ? key : $"{outer}.{key}";
        Explain(comment, _path);
        var start = _text.Length;
        Line($"{Quoted(key)}:");
        var end = _text.Length;
        _depth++;
        content();
        _depth--;
        _path = outer;
        if (_text.Length == end)
        {
            _text.Length = start;
            Line($"{Quoted(key)}: {{}}");
        }
    }

    /// <summary>Writes a key with a value of the model, or with a list of them.</summary>
    public void Value(string key, object value)
    {
        var text = value switch
        {
            int or bool or TimeSpan => TextOf(value),
            IEnumerable items and not string =>
                $"[{string.Join(", ", items.Cast<object>().Select(item => Quoted(TextOf(item))))}]",
            _ => Quoted(TextOf(value)),
        };
        Explain(null, _path.Length == 0 ? key : $"{_path}.{key}");
        Line($"{key}: {text}");
    }

    /// <summary>A single value of the model as the file has it, without quotes.</summary>
    public static string TextOf(object value) => value switch
    {
        bool flag => flag ? "true" : "false",
        Enum member => YamlSection.Dashed(member.ToString()),
        TimeSpan duration => DurationText.Of(duration),
        DateTimeOffset time => ReadinessSection.DayOf(time),
        Uri url => url.OriginalString,
        _ => Convert.ToString(value, CultureInfo.InvariantCulture)!,
    };

    public override string ToString() => _text.ToString();

    private void Explain(string? comment, string path)
    {
        if (comment is not null)
        {
            Comment(comment);
        }

        if (notes.TryGetValue(path, out var note))
        {
            Comment(note);
        }
    }

    private void Line(string line) => _text.Append(' ', _depth * IndentWidth).Append(line).Append('\n');

    /// <summary>The path of a file on this machine as it is written.</summary>
    public string Relative(string path)
    {
        var isBelow = folder.Length > 1
            && path.StartsWith(folder + Path.DirectorySeparatorChar, StringComparison.Ordinal);
        return isBelow ? path[(folder.Length + 1)..].Replace(Path.DirectorySeparatorChar, '/') : path;
    }

    /// <summary>
    /// Quotes a text, unless every YAML parser reads it as this text without quotes (YAML 1.2, 7.3.1).
    /// </summary>
    public static string Quoted(string text)
    {
        if (Plain().IsMatch(text) && !Typed().IsMatch(text))
        {
            return text;
        }

        var escaped = text.EnumerateRunes().Select(letter => letter.Value switch
        {
            '"' => "\\\"",
            '\\' => "\\\\",
            < ' ' or > '~' and <= char.MaxValue => string.Create(CultureInfo.InvariantCulture, $"\\u{letter.Value:x4}"),
            > char.MaxValue => string.Create(CultureInfo.InvariantCulture, $"\\U{letter.Value:x8}"),
            _ => letter.ToString(),
        });
        return $"\"{string.Concat(escaped)}\"";
    }

    [GeneratedRegex(@"\A[A-Za-z0-9/_.][A-Za-z0-9/_.+@:-]*(?<!:)\z")]
    private static partial Regex Plain();

    // What some version of YAML reads as a number, a date, a flag or null.
    [GeneratedRegex(
        @"\A([-+]?[0-9_]*\.?[0-9_]+([eE][-+]?[0-9]+)?|[0-9]+\.|0[xo][0-9a-f]+|[0-9]+(:[0-9]+)+"
        + @"|[0-9]{4}-[0-9]+-[0-9]+.*|true|false|yes|no|on|off|y|n|null)\z",
        RegexOptions.IgnoreCase)]
    private static partial Regex Typed();
}
