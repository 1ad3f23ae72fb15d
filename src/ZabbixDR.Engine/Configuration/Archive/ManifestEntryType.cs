namespace ZabbixDR.Engine.Configuration.Archive;

/// <summary>The type of an entry in an archive.</summary>
internal enum ManifestEntryType
{
    /// <summary>A file with its content.</summary>
    File,

    Directory,

    SymbolicLink,

    /// <summary>Another name of an earlier file in the archive.</summary>
    HardLink,

    /// <summary>A named pipe.</summary>
    Special,
}
