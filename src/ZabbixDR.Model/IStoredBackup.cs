namespace ZabbixDR;

/// <summary>An etcd snapshot or a configuration archive, on the management host or as a copy on a node.</summary>
public interface IStoredBackup
{
    /// <summary>The node with the file; null for the management host.</summary>
    string? Node { get; }

    /// <summary>The absolute path of the file.</summary>
    string Path { get; }

    /// <summary>The time of the backup.</summary>
    DateTimeOffset CreatedAt { get; }
}
