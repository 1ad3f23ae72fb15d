namespace ZabbixDR.Engine.Postgres;

/// <summary>Finds TimescaleDB's tables. Their names differ between versions, and an owner can choose them.</summary>
internal static class Hypertables
{
    /// <summary>Sets psql's variables <c>hypertables</c> and <c>compressed_tables</c>. It prints nothing.</summary>
    public static readonly string Script = EmbeddedText.Read("list-hypertables.sql");

    /// <summary>
    /// Sets psql's variable <c>parts</c> to the tables that hold the rows of those which the variable <c>wanted</c>
    /// selects. It prints nothing.
    /// </summary>
    public static readonly string Parts = EmbeddedText.Read("find-parts.sql");

    /// <summary>Makes a session see compressed rows, whatever the server's settings are. It prints nothing.</summary>
    public static readonly string UseCompression = EmbeddedText.Read("use-compression.sql");
}
