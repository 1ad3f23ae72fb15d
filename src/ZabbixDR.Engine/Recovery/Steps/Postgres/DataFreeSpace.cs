namespace ZabbixDR.Engine.Recovery.Steps.Postgres;

/// <summary>The room for restored data on a server, and whether the data there can make way for it.</summary>
/// <param name="Free">The free space on the file system, in bytes.</param>
/// <param name="Size">The size of that file system, in bytes.</param>
/// <param name="Used">The size of the data directory, in bytes.</param>
/// <param name="Obstacles">The reasons why the data directory cannot be renamed and replaced.</param>
internal sealed record DataFreeSpace(long Free, long Size, long Used, IReadOnlyList<string> Obstacles)
{
    /// <summary>The obstacle for a plan that does not move the WAL of the old data.</summary>
    public const string LinkedWal = "its pg_wal is a symbolic link";

    private const string Target = """$(readlink -- "$link")""";

    // Prints the space, the size of the data, and a line for each obstacle. The server deletes files meanwhile, so du
    // may fail for some.
    private const string Script =
        $$"""
        data=$1 d=$2
        until [ -d "$d" ]; do d=${d%/*}; d=${d:-/}; done
        df --block-size=1 --output=avail,size -- "$d" | tail -n 1
        du --summarize --block-size=1 -- "$data" 2>/dev/null | cut -f 1 | grep . || echo 0
        if [ -L "$data" ]; then echo "it is a symbolic link"; fi
        if mountpoint -q -- "$data"; then echo "it is a mount point"; fi
        if [ -L "$data/pg_wal" ]; then echo "{{LinkedWal}}"
        elif mountpoint -q -- "$data/pg_wal"; then echo "its pg_wal is a mount point"; fi
        for link in "$data"/pg_tblspc/*; do if [ -L "$link" ]; then echo "it has the tablespace {{Target}}"; fi; done
        """;

    /// <summary>Reads the room in a directory; if it does not exist, in the nearest one above it.</summary>
    public static async Task<DataFreeSpace> ReadAsync(
        ServerToRecover server, string directory, CancellationToken cancellation)
    {
        var look = new ObservingCommand("sh", "-c", Script, "sh", server.DataDirectory, directory) { User = "root" };
        var said = (await server.Node.RunAsync(look, cancellation).ConfigureAwait(false)).Lines;
        var space = said[0].Split(' ', StringSplitOptions.RemoveEmptyEntries);
        return new DataFreeSpace(Bytes(space[0]), Bytes(space[1]), Bytes(said[1]), [.. said.Skip(2)]);
    }

    /// <summary>Throws if the room is too small, or the data there cannot make way.</summary>
    /// <exception cref="DrException"><c>DataDirectoryUnfit</c>, <c>DataRoomMissing</c>.</exception>
    public void Require(ServerToRecover server, long needed, bool isMoved)
    {
        if (isMoved && Obstacles.Count > 0)
        {
            throw PointInTimeErrors.DataDirectoryUnfit(server, string.Join("; ", Obstacles));
        }

        if (Free < needed)
        {
            throw PointInTimeErrors.DataRoomMissing(server, needed, Free);
        }
    }

    private static long Bytes(string text) => long.Parse(text.Trim(), CultureInfo.InvariantCulture);
}
