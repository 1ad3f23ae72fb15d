namespace ZabbixDR.Engine.Configuration.References;

/// <summary>What is at a path.</summary>
internal enum FoundKind
{
    /// <summary>A directory.</summary>
    Folder,

    /// <summary>A compiled program that no package has installed.</summary>
    Program,

    /// <summary>A package's program, or its file under /usr.</summary>
    Packaged,

    /// <summary>Another executable file.</summary>
    Script,

    /// <summary>Any other file.</summary>
    File,
}
