namespace ZabbixDR.Engine.Recovery.Copy;

/// <summary>The search for functions that a superuser would run for the owner of a table.</summary>
internal static class OwnerFunctions
{
    /// <summary>Their query. It needs <see cref="Hypertables.Script"/>, and the variable tables.</summary>
    public static readonly string Query = EmbeddedText.Read("find-functions.sql");

    /// <summary>Makes a read-only session find also those that only a later write would run.</summary>
    public const string BeforeWrite = "\\set before_write on\n";

    /// <summary>Lists them before a write. Its variable: tables, their names as JSON.</summary>
    public static readonly string Script = BeforeWrite + Hypertables.Script + Query;

    /// <summary>Ends a script if there are any. Its variable: tables, their names as JSON.</summary>
    public static readonly string Refusal = Hypertables.Script + EmbeddedText.Read("refuse-functions.sql")
        .Replace("@functions@", Query, StringComparison.Ordinal);

    /// <summary>Ends a script if a hypertable names one. Its variable: tables, their names as JSON.</summary>
    public static readonly string ChunkRefusal = EmbeddedText.Read("refuse-chunk-functions.sql");

    /// <summary>Reads a script that refuses them, or runs them as their owner.</summary>
    public static string ReadWith(string name) => EmbeddedText.Read(name)
        .Replace("@refuse-functions@", Refusal, StringComparison.Ordinal)
        .Replace("@refuse-chunk-functions@", ChunkRefusal, StringComparison.Ordinal)
        .Replace("@invalidate-aggregates@", EmbeddedText.Read("invalidate-aggregates.sql"), StringComparison.Ordinal)
        .Replace("@copy-crashes@", Hypertables.CopyCrashes, StringComparison.Ordinal)
        .Replace("@restricted-call@", EmbeddedText.Read("restricted-call.sql"), StringComparison.Ordinal);
}
