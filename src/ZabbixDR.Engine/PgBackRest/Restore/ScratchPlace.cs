namespace ZabbixDR.Engine.PgBackRest.Restore;

/// <summary>A directory on a node to which a backup set is restored while the server in use keeps running.</summary>
/// <param name="Directory">The absolute path of the directory. It is deleted at the end.</param>
internal sealed record ScratchPlace(string Directory)
{
    /// <summary>The data directory of the restored cluster.</summary>
    public string DataDirectory => $"{Directory}/data";

    /// <summary>The directory of its tablespaces.</summary>
    public string TablespaceDirectory => $"{Directory}/tablespaces";

    /// <summary>The directory of pgBackRest's lock file.</summary>
    public string LockDirectory => $"{Directory}/lock";
}
