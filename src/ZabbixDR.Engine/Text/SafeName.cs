namespace ZabbixDR.Engine;

/// <summary>
/// Names that become part of a path or an argument on a node: letters, digits, dots, underscores and hyphens. A name
/// cannot begin with a hyphen, which would make it an option, or with two dots.
/// </summary>
internal static class SafeName
{
    /// <summary>The rule, for messages: "must be …".</summary>
    public const string Form = "a name of letters, digits, '.', '_' and '-' that does not begin with '-' or '..'";

    /// <summary>
    /// The longest part of a unit's name. systemd allows 255 characters for the whole name (UNIT_NAME_MAX).
    /// </summary>
    public const int LongestUnitPart = 100;

    /// <summary>Whether a text can be a part of a unit's name: a short name, with a letter or digit first.</summary>
    public static bool IsUnitPart(string text) =>
        Is(text) && char.IsAsciiLetterOrDigit(text[0]) && text.Length <= LongestUnitPart;

    /// <summary>Makes a valid name of a text that is not empty, with underscores for other characters.</summary>
    public static string From(string text)
    {
        var name = string.Concat(text.Select(letter => Is($"_{letter}") ? letter : '_'));
        return name.Length == 0 || Is(name) ? name : $"_{name[1..]}";
    }

    /// <summary>Whether a text is a valid name.</summary>
    /// <param name="others">Further characters to allow.</param>
    public static bool Is(string text, string others = "") =>
        text.Length > 0 && text[0] != '-' && text != "." && !text.StartsWith("..", StringComparison.Ordinal)
        && text.All(letter => char.IsAsciiLetterOrDigit(letter) || letter is '.' or '_' or '-'
            || others.Contains(letter, StringComparison.Ordinal));
}
