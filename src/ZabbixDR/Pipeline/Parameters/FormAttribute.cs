using System.Text.RegularExpressions;

namespace ZabbixDR.Pipeline.Parameters;

/// <summary>
/// Checks the format of a value. The error describes the format in words; PowerShell's own attribute would show the
/// pattern.
/// </summary>
public sealed class FormAttribute : ValidateEnumeratedArgumentsAttribute
{
    private static readonly Dictionary<TextForm, (string Pattern, string InWords)> s_forms = new()
    {
        [TextForm.BackupLabel] = (
            "^[0-9]{8}-[0-9]{6}F(_[0-9]{8}-[0-9]{6}[DI])?\\z",
            "the label of a backup set, such as 20260314-020000F or 20260314-020000F_20260314-080000I; "
            + "Get-PgBackRestBackup lists them"),
        [TextForm.WalPosition] = (
            "^[0-9A-Fa-f]{1,8}/[0-9A-Fa-f]{1,8}\\z",
            "a position in the WAL as PostgreSQL writes it, such as 0/1F000028"),
        [TextForm.OneLine] = ("^[^\\r\\n\\0]+\\z", "one line of text"),
        [TextForm.OneWord] = ("^[!-~]+\\z", "one word of ASCII characters, such as anna@example.org"),
        [TextForm.ZabbixItem] = (
            "^/[^/\\r\\n\\0]+/[^\\r\\n\\0]+\\z", "an item as /HOST/KEY, such as /db01/agent.ping or /*/net.if.in[*]"),
        [TextForm.AbsolutePath] = ("^/", "an absolute path, such as /var/lib/pgbackrest"),
        [TextForm.PlainPath] = (
            "^/[A-Za-z0-9._/-]*\\z",
            "an absolute path of letters, digits, dots, underscores and hyphens, such as /var/lib/scratch"),
        [TextForm.TableName] = (@"^\P{Cc}+\z", "the name of a table, such as history_text or public.history_text"),
        [TextForm.PlainTableName] = (
            @"^([^.\p{Cc}]+|""([^""\p{Cc}]|"""")+"")\z",
            "the name of a table without a schema, such as history_old. A name with a dot needs double quotes"),
    };

    private readonly TextForm _form;

    /// <param name="form">The form.</param>
    public FormAttribute(TextForm form) => _form = form;

    /// <summary>True if a pattern with wildcards is also accepted. Its format is not checked.</summary>
    public bool AllowsWildcards { get; set; }

    /// <inheritdoc/>
    protected override void ValidateElement(object element)
    {
        var (pattern, inWords) = s_forms[_form];
        var text = LanguagePrimitives.ConvertTo<string>(element);
        var isPattern = AllowsWildcards && WildcardPattern.ContainsWildcardCharacters(text);
        if (!isPattern && !Regex.IsMatch(text, pattern, RegexOptions.CultureInvariant))
        {
            throw new ValidationMetadataException($"'{text}' is not {inWords}.");
        }
    }
}
