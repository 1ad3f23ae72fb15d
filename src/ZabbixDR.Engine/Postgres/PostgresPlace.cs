namespace ZabbixDR.Engine.Postgres;

/// <summary>The data directory of a PostgreSQL server.</summary>
/// <param name="Version">The server's major version.</param>
/// <param name="SystemIdentifier">The cluster's identifier from initdb.</param>
public sealed record PostgresPlace(string DataDirectory, int Version, string SystemIdentifier);
