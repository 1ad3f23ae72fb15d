namespace ZabbixDR.Engine.Files;

/// <summary>Named text files in one folder of this machine, which grow line by line.</summary>
internal interface ILineFiles
{
    /// <summary>Appends a line and flushes it to disk. Creates the file if it is missing.</summary>
    /// <exception cref="IOException">The write failed.</exception>
    /// <exception cref="UnauthorizedAccessException">The user may not write the file.</exception>
    void Append(string name, string line);

    /// <summary>The names of all files.</summary>
    /// <exception cref="IOException">The folder cannot be read.</exception>
    /// <exception cref="UnauthorizedAccessException">The user may not read the folder.</exception>
    IReadOnlyList<string> Names();

    /// <summary>Opens a file for reading.</summary>
    /// <exception cref="IOException">The file cannot be read.</exception>
    /// <exception cref="UnauthorizedAccessException">The user may not read the file.</exception>
    Stream Open(string name);

    /// <summary>Marks a file as in use until the result is disposed, or until this process ends.</summary>
    /// <returns>Null if it could not be marked.</returns>
    IDisposable? Hold(string name) => null;

    /// <summary>Whether a process on this machine holds the file.</summary>
    bool IsHeld(string name) => false;

    /// <summary>The path of a file, for messages.</summary>
    string PathOf(string name);
}
