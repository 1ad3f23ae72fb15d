namespace ZabbixDR.Engine.Configuration.References;

/// <summary>What is at a path.</summary>
internal enum FoundKind
{
    /// <summary>A directory.</summary>
    Folder,

    /// <summary>A compiled program.</summary>
    Program,

    /// <summary>Another file under /usr that a package has installed.</summary>
    Packaged,

    /// <summary>Another executable file.</summary>
    Script,

    /// <summary>Any other file.</summary>
    File,
}
