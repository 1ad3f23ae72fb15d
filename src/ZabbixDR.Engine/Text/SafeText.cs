using System.Buffers;

namespace ZabbixDR.Engine;

/// <summary>
/// Removes what could control a terminal from the text of nodes, databases and files. A terminal obeys escape
/// sequences: they can show false text or write to the clipboard.
/// </summary>
internal static partial class SafeText
{
    private const char Replacement = '?';

    // C0 except tab and line feed, DEL, C1 (ECMA-48), and characters that change the text direction (Unicode, UAX 9).
    private static readonly SearchValues<char> s_controls = SearchValues.Create(
    [
        .. Enumerable.Range(0, 0xA0).Select(code => (char)code)
            .Where(letter => char.IsControl(letter) && letter is not ('\t' or '\n')),
        '\u061C', '\u200E', '\u200F', '\u202A', '\u202B', '\u202C',
        '\u202D', '\u202E', '\u2066', '\u2067', '\u2068', '\u2069',
    ]);

    /// <summary>Replaces each control character with a question mark. Carriage returns are removed.</summary>
    public static string Of(string text)
    {
        if (text.AsSpan().IndexOfAny(s_controls) < 0)
        {
            return text;
        }

        var letters = text.Where(letter => letter != '\r');
        return string.Concat(letters.Select(letter => s_controls.Contains(letter) ? Replacement : letter));
    }

    /// <summary>Removes control characters from the strings in JSON text, also escaped ones.</summary>
    public static string OfJson(string json) => Escape().Replace(Of(json), escape => escape.Value switch
    {
        @"\r" => "",
        @"\b" or @"\f" => $"{Replacement}",
        [_, 'u', .. var code] when s_controls.Contains((char)Convert.ToUInt16(code, 16)) => $"{Replacement}",
        var other => other,
    });

    // Matches every escape, so that the "u" after an escaped backslash does not count as one.
    [GeneratedRegex(@"\\(u[0-9A-Fa-f]{4}|.)", RegexOptions.CultureInvariant)]
    private static partial Regex Escape();
}
