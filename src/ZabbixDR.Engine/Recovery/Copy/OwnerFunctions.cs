using ZabbixDR.Engine.Files;

namespace ZabbixDR.Engine.Recovery.Copy;

/// <summary>The search for functions that a superuser would run for the owner of a table.</summary>
internal static class OwnerFunctions
{
    /// <summary>Lists them. Its variable: tables, their names as JSON.</summary>
    public static readonly string Script = EmbeddedText.Read("find-functions.sql");

    /// <summary>Ends a script if there are any. Its variable: tables, their names as JSON.</summary>
    public static readonly string Refusal = EmbeddedText.Read("refuse-functions.sql")
        .Replace("@functions@", Script, StringComparison.Ordinal);

    /// <summary>Ends a script if a hypertable names one. Its variable: tables, their names as JSON.</summary>
    public static readonly string ChunkRefusal = EmbeddedText.Read("refuse-chunk-functions.sql");

    /// <summary>Reads a script that refuses them.</summary>
    public static string ReadWith(string name) => EmbeddedText.Read(name)
        .Replace("@refuse-functions@", Refusal, StringComparison.Ordinal)
        .Replace("@refuse-chunk-functions@", ChunkRefusal, StringComparison.Ordinal);
}
