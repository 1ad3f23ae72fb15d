namespace ZabbixDR.Engine.Postgres;

/// <summary>Finds TimescaleDB's tables. Their names differ between versions, and an owner can choose them.</summary>
internal static class Hypertables
{
    /// <summary>
    /// The condition in SQL under which a COPY into a hypertable crashes the server: pgaudit is loaded (TimescaleDB's
    /// issue 7667). An INSERT does not.
    /// </summary>
    public const string CopyCrashes = "current_setting('pgaudit.log', TRUE) IS NOT NULL";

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
