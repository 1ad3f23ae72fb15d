namespace ZabbixDR.Engine;

/// <summary>Quotes text for PostgreSQL. The session must have standard_conforming_strings on.</summary>
internal static class SqlText
{
    /// <summary>A text as a literal.</summary>
    public static string Literal(string text) => $"'{text.Replace("'", "''", StringComparison.Ordinal)}'";

    /// <summary>A name as an identifier.</summary>
    public static string Identifier(string name) => $"\"{name.Replace("\"", "\"\"", StringComparison.Ordinal)}\"";
}
