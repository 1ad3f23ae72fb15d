namespace ZabbixDR;

/// <summary>Whether a configuration archive is complete and usable.</summary>
public enum DrConfigurationBackupStatus
{
    /// <summary>Every node was read, with every requested path that exists.</summary>
    Complete,

    /// <summary>A node is missing, or something on a node could not be read completely. The rest is usable.</summary>
    Partial,

    /// <summary>
    /// The archive cannot be used: it is damaged or was changed, or configuration.key is not the key that it was made
    /// with.
    /// </summary>
    Damaged,

    /// <summary>
    /// The archive was not opened, because it is on a node or its key is missing. Test-DrConfigurationBackup opens it.
    /// </summary>
    Unread,

    /// <summary>
    /// The archive was made without a key, and the topology has one now. It is not used, because anybody could have
    /// changed it.
    /// </summary>
    NotEncrypted,

    /// <summary>
    /// A script made the archive with tar. It is undamaged and usable, but there is no way to tell whether it is
    /// complete.
    /// </summary>
    NoManifest,
}
