namespace ZabbixDR.Engine.Topology;

/// <summary>What follows from the type of a repository.</summary>
internal static class RepositoryTypes
{
    /// <summary>The value of pgBackRest's repo-type, to which an NFS mount is a directory like any other.</summary>
    public static string OptionValue(this RepositoryType type) =>
        type == RepositoryType.Nfs ? "posix" : type.ToString().ToLowerInvariant();

    /// <summary>Whether the repository's path is a directory of the nodes that reach it.</summary>
    public static bool IsFileSystem(this RepositoryType type) =>
        type is RepositoryType.Posix or RepositoryType.Nfs or RepositoryType.Cifs;
}
