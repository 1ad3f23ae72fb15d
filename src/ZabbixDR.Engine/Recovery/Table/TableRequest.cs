using ZabbixDR.Engine.Recovery.Copy;

namespace ZabbixDR.Engine.Recovery.Table;

/// <summary>
/// The request to restore one table. A name counts as it is written, also its case. The first dot ends the schema. A
/// name in double quotes is read as in SQL.
/// </summary>
/// <param name="Table">The table, such as history_text, public.history_text or "v1.0".</param>
/// <param name="NewName">Its name in production, without the schema; null for the same name.</param>
/// <param name="Copy">The target, and where and how the copy is made.</param>
public sealed partial record TableRequest(string Table, string? NewName, CopyRequest Copy)
{
    // NAMEDATALEN - 1. PostgreSQL would cut a longer name, and so mean another table.
    private const int LongestName = 63;
    private const string Public = "public";
    private const string Quoted = "\"(?:[^\"]|\"\")+\"";

    /// <summary>The schema of a table that is named without one.</summary>
    internal string DefaultSchema { get; init; } = Public;

    /// <summary>The request for a table that turns out not to be in that schema; null if there is no other.</summary>
    internal TableRequest? InPublic =>
        NamedSchema is null && DefaultSchema != Public ? this with { DefaultSchema = Public } : null;

    /// <summary>The request if all of <see cref="Table"/> is the table's name, with its dots.</summary>
    internal TableRequest WithoutSchema => this with { Table = SqlText.Identifier(Table) };

    /// <summary>The schema of the table.</summary>
    public string Schema => NamedSchema ?? DefaultSchema;

    /// <summary>The table's name without the schema.</summary>
    public string OldName => Unquoted(Parts().Match(Table).Groups["name"].Value);

    /// <summary>The table's name in production, without the schema.</summary>
    public string Name => NewName is null ? OldName : Unquoted(NewName);

    /// <summary>The table's name in production, with the schema.</summary>
    public string FullName => SafeText.Of($"{Schema}.{Name}");

    /// <summary>Whether the table comes back under another name.</summary>
    internal bool IsRenamed => Name != OldName;

    /// <summary>A name that is too long for PostgreSQL; null if there is none.</summary>
    internal string? TooLong =>
        Array.Find([Schema, OldName, Name], name => Encoding.UTF8.GetByteCount(name) > LongestName);

    private string? NamedSchema =>
        Parts().Match(Table).Groups["schema"] is { Success: true } schema ? Unquoted(schema.Value) : null;

    /// <summary>A name of the schema, quoted for SQL.</summary>
    internal string Quote(string name) => $"{SqlText.Identifier(Schema)}.{SqlText.Identifier(name)}";

    private static string Unquoted(string name) =>
        InQuotes().IsMatch(name) ? name[1..^1].Replace("\"\"", "\"", StringComparison.Ordinal) : name;

    [GeneratedRegex($@"^(?:(?<schema>{Quoted}|[^.""]+)\.)?(?<name>.+)\z", RegexOptions.Singleline)]
    private static partial Regex Parts();

    [GeneratedRegex($@"^{Quoted}\z")]
    private static partial Regex InQuotes();
}
