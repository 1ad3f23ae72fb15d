namespace ZabbixDR.Engine.Store;

/// <summary>A file in a repository.</summary>
/// <param name="Path">Its path from the root of the repository.</param>
/// <param name="Size">Its size in bytes.</param>
internal sealed record PlacedFile(string Path, long Size)
{
    public string Name => UnixPath.Name(Path);

    /// <summary>The time of its last change, by the clock of the storage.</summary>
    public DateTimeOffset WrittenAt { get; init; }
}

/// <summary>A pgBackRest repository as a place of the store. It gets only encrypted files.</summary>
internal interface IRepositoryPlace
{
    /// <summary>Stands where a copy on a node has the name of that node. No node can be named so.</summary>
    string Name { get; }

    Task<IReadOnlyList<PlacedFile>> ListAsync(CancellationToken cancellation);

    /// <summary>The times at which its backup sets ended.</summary>
    Task<IReadOnlyList<DateTimeOffset>> ListBackupTimesAsync(CancellationToken cancellation);

    /// <summary>Fetches a file into a nameless one.</summary>
    Task<FileStream> OpenAsync(string path, CancellationToken cancellation);

    /// <summary>Stores a file whole or not at all, reads it back, and returns its path.</summary>
    Task<string> PutAsync(string name, Stream content, ChangePermit permit, CancellationToken cancellation);

    Task RemoveAsync(string path, ChangePermit permit, CancellationToken cancellation);
}
