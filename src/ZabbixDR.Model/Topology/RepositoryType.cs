namespace ZabbixDR;

/// <summary>The type of storage of a pgBackRest repository.</summary>
public enum RepositoryType
{
    /// <summary>A directory that exists on the nodes.</summary>
    Posix,

    /// <summary>A directory that the nodes mount with NFS.</summary>
    Nfs,

    /// <summary>A bucket in an S3-compatible object store.</summary>
    S3,

    /// <summary>A directory on an SMB share, in which pgBackRest makes no links.</summary>
    Cifs,

    /// <summary>A container in Azure Blob Storage. pgbackrest.conf on each node says how to reach it.</summary>
    Azure,

    /// <summary>A bucket in Google Cloud Storage. pgbackrest.conf on each node says how to reach it.</summary>
    Gcs,

    /// <summary>A directory on an SFTP server. pgbackrest.conf on each node says how to reach it.</summary>
    Sftp,
}
