namespace ZabbixDR.Engine.Postgres;

/// <summary>The PostgreSQL processes that work on a data directory, whichever socket they use.</summary>
internal static class ServerProcesses
{
    // All processes of a server have its data directory as their working directory. The inode is compared, not the
    // name: a copy in a container may use the same name for its own directory. After a package update, the kernel
    // marks the program of a running process as deleted.
    private const string Script =
        """
        [ -d "$1" ] || exit 0
        for process in /proc/[0-9]*; do
            if [ "$process/cwd" -ef "$1" ]; then
                case $(readlink "$process/exe") in */postgres | */'postgres (deleted)') echo "${process#/proc/}" ;; esac
            fi
        done
        """;

    /// <summary>Lists their process ids.</summary>
    /// <exception cref="DrException">Those of <see cref="INode"/>.</exception>
    public static async Task<IReadOnlyList<string>> ListAsync(
        INode node, string dataDirectory, CancellationToken cancellation)
    {
        var command = new ObservingCommand("sh", "-c", Script, "sh", dataDirectory) { User = "root" };
        return (await node.RunAsync(command, cancellation).ConfigureAwait(false)).Lines;
    }
}
