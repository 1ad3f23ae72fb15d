namespace ZabbixDR;

/// <summary>A stanza in a repository.</summary>
public sealed record PgBackRestStanza
{
    /// <summary>The name of the stanza.</summary>
    public required string Name { get; init; }

    /// <summary>The number of the repository.</summary>
    public required int Repository { get; init; }

    /// <summary>The system identifier of its database.</summary>
    public required string SystemIdentifier { get; init; }

    /// <summary>The major version of PostgreSQL.</summary>
    public required string PostgresVersion { get; init; }

    /// <summary>The number of backup sets.</summary>
    public required int Backups { get; init; }

    /// <summary>
    /// How many of these sets belong to an earlier database, for example from before a major upgrade.
    /// </summary>
    public int EarlierBackups { get; init; }

    /// <summary>The node that reported this.</summary>
    public required string Source { get; init; }

    /// <summary>What the command did with the stanza.</summary>
    public PgBackRestStanzaChange Change { get; init; }

    /// <summary>
    /// True if the primary's WAL was found in the repository: a segment that was switched for this test, or the last
    /// one that PostgreSQL reports as archived.
    /// </summary>
    public bool IsChecked { get; init; }
}
