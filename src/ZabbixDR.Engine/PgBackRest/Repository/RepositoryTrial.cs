namespace ZabbixDR.Engine.PgBackRest.Repository;

/// <summary>The result of reading a repository with a configuration that is not in use yet.</summary>
/// <param name="Number">The repository's number.</param>
/// <param name="HasStanza">Whether the stanza exists and can be read.</param>
/// <param name="Failure">Why the repository cannot be read; null if it can, or if the stanza does not exist.</param>
internal sealed record RepositoryTrial(int Number, bool HasStanza, DrException? Failure)
{
    /// <summary>The repository's sets, oldest first.</summary>
    public IReadOnlyList<PgBackRestBackup> Sets { get; init; } = [];
}
