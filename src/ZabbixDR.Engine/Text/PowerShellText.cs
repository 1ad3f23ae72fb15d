namespace ZabbixDR.Engine;

/// <summary>Writes text so that PowerShell reads it as that text, and never as code.</summary>
internal static class PowerShellText
{
    /// <summary>A string in single quotes. PowerShell also ends such a string at a typographic quote.</summary>
    public static string Quote(string text) =>
        $"'{string.Concat(text.Select(one => one is '\'' or >= '\u2018' and <= '\u201b' ? $"{one}{one}" : $"{one}"))}'";

    /// <summary>An argument of a cmdlet. Without quotes, 1e3 or 01 would be a number, and -a a parameter.</summary>
    public static string Argument(string text) =>
        text is [var first, ..] && char.IsAsciiLetter(first) ? Word(text) : Quote(text);

    /// <summary>An argument of a program, which gets numbers and options as they are written.</summary>
    public static string Word(string text) =>
        text is [not '@', ..] && text.All(one => char.IsAsciiLetterOrDigit(one) || "._-@/:=".Contains(one))
            ? text
            : Quote(text);
}
