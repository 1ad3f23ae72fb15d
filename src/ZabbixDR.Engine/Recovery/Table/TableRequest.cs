using ZabbixDR.Engine.Recovery.Copy.Drill;

namespace ZabbixDR.Engine.Recovery.Table;

/// <summary>The request to restore one table.</summary>
/// <param name="Table">The table, such as history_text or public.history_text.</param>
/// <param name="NewName">Its name in production, without the schema; null for the same name.</param>
/// <param name="Copy">The target, and where and how the copy is made.</param>
public sealed record TableRequest(string Table, string? NewName, DrillRequest Copy)
{
    private const string Public = "public";

    /// <summary>The schema of a table that is named without one.</summary>
    internal string DefaultSchema { get; init; } = Public;

    /// <summary>The request for a table that turns out not to be in that schema; null if there is no other.</summary>
    internal TableRequest? InPublic =>
        Table == OldName && DefaultSchema != Public ? this with { DefaultSchema = Public } : null;

    /// <summary>The schema of the table.</summary>
    public string Schema => Table.Contains('.', StringComparison.Ordinal) ? Table.Split('.')[0] : DefaultSchema;

    /// <summary>The table's name without the schema.</summary>
    public string OldName => Table.Split('.')[^1];

    /// <summary>The table's name in production, without the schema.</summary>
    public string Name => NewName ?? OldName;

    /// <summary>The table's name in production, with the schema.</summary>
    public string FullName => $"{SafeText.Of(Schema)}.{Name}";

    /// <summary>A name of the schema, quoted for SQL.</summary>
    internal string Quote(string name) => $"\"{Schema.Replace("\"", "\"\"", StringComparison.Ordinal)}\".\"{name}\"";
}
