namespace ZabbixDR.Engine.Deployment;

/// <summary>The files that a host will have once an archive is restored on it.</summary>
internal interface IArchivedFiles
{
    /// <summary>The paths of the archive's files and links.</summary>
    IEnumerable<string> Paths { get; }

    /// <summary>A path without the archive's links.</summary>
    string Resolve(string path);

    /// <summary>Reads a file; null if there will be none.</summary>
    Task<string?> ReadAsync(string path, CancellationToken cancellation);

    /// <summary>The names of the files in a folder; null if the path is not a folder.</summary>
    Task<IReadOnlyList<string>?> ListAsync(string folder, CancellationToken cancellation);
}
