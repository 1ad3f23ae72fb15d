namespace ZabbixDR.Engine.Etcd.Config;

/// <summary>A WAL directory outside the member's data (<c>wal-dir</c>). A recovery moves it with the data.</summary>
/// <param name="Aside">Its name after a run has copied or moved it.</param>
/// <param name="User">Its owner.</param>
internal sealed record SeparateWal(string Path, string Aside, string User)
{
    /// <summary>The directory of a member; null if its WAL is with its data.</summary>
    public static SeparateWal? Of(EtcdMemberConfig config, string run) =>
        config.WalDirectory is { } path ? new(path, $"{path}.before-{run}", config.User) : null;

    /// <summary>
    /// Throws if the directory cannot be replaced by another one beside it. etcd itself does that when it starts
    /// without data (server/storage/wal/wal.go, Create).
    /// </summary>
    /// <exception cref="DrException"><c>EtcdWalElsewhere</c>, and those of <see cref="INode"/>.</exception>
    public static async Task RequireMovableAsync(INode node, EtcdMemberConfig config, CancellationToken cancellation)
    {
        if (config.WalDirectory is not { } path)
        {
            return;
        }

        var script = NodeScript.Read("wal-obstacle.sh");
        var look = new ObservingCommand("sh", "-c", script, "zabbixdr", path, config.DataDirectory)
        {
            User = config.User,
            Title = $"a script that checks {path}",
        };
        if ((await node.RunAsync(look, cancellation).ConfigureAwait(false)).Output.Trim() is { Length: > 0 } obstacle)
        {
            throw EtcdWalElsewhere(node, path, obstacle);
        }
    }

    /// <error>etcd's separate WAL directory cannot be replaced.</error>
    private static DrException EtcdWalElsewhere(INode node, string path, string obstacle) => DrException.Of(
        DrErrorKind.Precondition,
        node.Name,
        $"Checking that etcd's WAL directory {path} can be replaced",
        obstacle,
        "Make wal-dir a plain subdirectory of a directory that belongs to etcd's user, with space for a second WAL.");
}
