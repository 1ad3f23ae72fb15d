using System.Net;
using System.Runtime.CompilerServices;
using System.Text;
using System.Text.RegularExpressions;

namespace ZabbixDR.Engine.Evidence.Report;

/// <summary>
/// Markup, made from an interpolated string. Only the literal parts are markup: each string in a hole is escaped.
/// </summary>
[InterpolatedStringHandler]
internal sealed partial class Html(int literalLength, int formattedCount)
{
    private readonly StringBuilder _markup = new(literalLength + (16 * formattedCount));

    public static Html Of(Html markup) => markup;

    /// <summary>The markup if the condition holds, or else nothing.</summary>
    public static Html? If(bool condition, Html markup) => condition ? markup : null;

    /// <summary>A short text that is not broken over lines.</summary>
    public static Html Whole(string text) => $"<span class=\"whole\">{text}</span>";

    /// <summary>
    /// A text whose lines do not end at a hyphen: on paper, nobody could tell whether it belongs to the command.
    /// </summary>
    public static Html Words(string? text)
    {
        var html = new Html(0, 0);
        foreach (var part in Space().Split(text ?? ""))
        {
            var hasHyphen = part.Contains('-', StringComparison.Ordinal);
            html.AppendFormatted(hasHyphen ? Of($"<span class=\"word\">{part}</span>") : Of($"{part}"));
        }

        return html;
    }

    /// <summary>A file of the module's own, which is not escaped.</summary>
    public static Html Embedded(string name)
    {
        var html = new Html(0, 0);
        html.AppendLiteral(Files.EmbeddedText.Read(name, typeof(Html)));
        return html;
    }

    /// <summary>A table. Each cell knows its heading, which a narrow screen shows beside it.</summary>
    public static Html Table(string[] headings, IEnumerable<Html[]> rows)
    {
        var body = rows.Select(cells => Of(
            $"<tr>{cells.Select((cell, at) => Of($"<td data-name=\"{headings[at]}\"><div>{cell}</div></td>"))}</tr>"));
        var head = headings.Select(heading => Of($"<th scope=\"col\">{heading}</th>"));
        return $"<table><thead><tr>{head}</tr></thead><tbody>{body}</tbody></table>";
    }

    public void AppendLiteral(string markup) => _markup.Append(markup);

    public void AppendFormatted(string? text) => _markup.Append(WebUtility.HtmlEncode(SafeText.Of(text ?? "")));

    public void AppendFormatted(double number) => _markup.Append(CultureInfo.InvariantCulture, $"{number:0.##}");

    public void AppendFormatted(DateTimeOffset time) =>
        _markup.Append(CultureInfo.InvariantCulture, $"<time>{time.UtcDateTime:yyyy-MM-dd HH:mm:ss}</time>");

    public void AppendFormatted(Html? markup) => _markup.Append(markup?._markup);

    public void AppendFormatted(IEnumerable<Html?> parts)
    {
        foreach (var part in parts)
        {
            _markup.Append(part?._markup).Append('\n');
        }
    }

    public override string ToString() => _markup.ToString();

    [GeneratedRegex(@"(\s+)")]
    private static partial Regex Space();
}
