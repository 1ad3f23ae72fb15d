namespace ZabbixDR.Engine.PgBackRest.Repository;

/// <summary>A file in a repository.</summary>
/// <param name="Path">Its path relative to the listed folder.</param>
/// <param name="Size">Its size in bytes.</param>
/// <param name="Time">The time of the last write, by the storage's clock.</param>
internal sealed record RepositoryFile(string Path, long Size, DateTimeOffset Time);
