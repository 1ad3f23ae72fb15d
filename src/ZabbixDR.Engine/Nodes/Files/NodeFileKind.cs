namespace ZabbixDR.Engine.Nodes.Files;

/// <summary>The type of a file on a node.</summary>
public enum NodeFileKind
{
    /// <summary>A regular file.</summary>
    File,

    Directory,

    /// <summary>A symbolic link, which is not followed.</summary>
    Link,

    /// <summary>A device, a socket or a pipe.</summary>
    Other,
}
