using ZabbixDR.Engine.PgBackRest.Info;

namespace ZabbixDR.Engine.Observation;

/// <summary>The repositories as one server sees them.</summary>
internal sealed record RepositoryView(string Node, Fact<StanzaContent> Content)
{
    /// <summary>A second reading, begun after all servers gave their first. It is made only if those differ.</summary>
    public Fact<StanzaContent> Later { get; init; }

    /// <summary>By repository: its directory on this server. Those in S3 or on a repository host have none.</summary>
    public IReadOnlyDictionary<int, Fact<RepositoryDirectory>> Directories { get; init; } =
        new Dictionary<int, Fact<RepositoryDirectory>>();

    public bool HasRead(int repository) => Content.Value?.Repositories.Contains(repository) is true;

    public RepositoryDirectory? DirectoryOf(int repository) => Directories.GetValueOrDefault(repository).Value;
}

/// <summary>The directory of a repository on one server.</summary>
/// <param name="FileSystem">The type of its file system, as stat -f names it.</param>
/// <param name="Identity">
/// Its inode and change time. The time tells cloned hosts apart, on which stanza-create ran separately.
/// </param>
internal sealed record RepositoryDirectory(string FileSystem, string Identity)
{
    /// <summary>Whether only one kernel can mount the file system. stat calls ext4 "ext2/ext3".</summary>
    public bool IsLocal =>
        FileSystem is "ext2/ext3" or "ext4" or "xfs" or "btrfs" or "zfs" or "f2fs" or "tmpfs" or "overlayfs";
}
