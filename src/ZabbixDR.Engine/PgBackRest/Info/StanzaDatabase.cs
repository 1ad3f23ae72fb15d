namespace ZabbixDR.Engine.PgBackRest.Info;

/// <summary>A database in the history of a stanza in one repository.</summary>
/// <param name="Repository">The repository's number.</param>
/// <param name="Id">The database's number there.</param>
/// <param name="SystemIdentifier">Its system identifier. Each one counts its timelines from 1.</param>
/// <param name="LastSegment">Its last archived WAL segment; null if it has none.</param>
internal sealed record StanzaDatabase(int Repository, int Id, string SystemIdentifier, string? LastSegment)
{
    /// <summary>The name of the folder with its WAL, such as <c>17-1</c>.</summary>
    public string Archive { get; init; } = "";

    /// <summary>Its first archived WAL segment; null if it has none.</summary>
    public string? FirstSegment { get; init; }
}
