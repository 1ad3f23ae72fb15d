using ZabbixDR.Engine.Nodes.Probes;

namespace ZabbixDR.Engine.Recovery.Copy.Space;

/// <summary>The file systems to which a PostgreSQL server writes when some tables get rows.</summary>
/// <param name="Node">The server's node.</param>
/// <param name="Data">Those of the tables, their partitions and their indexes.</param>
/// <param name="Temporary">Those of temporary tables.</param>
internal sealed record ServerDisks(
    string Node, IReadOnlyList<DiskSpace> Data, IReadOnlyList<DiskSpace> Temporary, DiskSpace Wal)
{
    private static readonly string s_query = EmbeddedText.Read("read-server-disks.sql");

    /// <summary>The bytes by which the WAL can grow until it is recycled; null if something holds it.</summary>
    public long? WalGrowth { get; init; }

    /// <summary>The bytes of WAL that wait for the archiver.</summary>
    public long Backlog { get; init; }

    public IEnumerable<DiskSpace> All => [.. Data, .. Temporary, Wal];

    /// <exception cref="DrException">Those of <see cref="INode"/>.</exception>
    public static async Task<ServerDisks> ReadAsync(
        INode node, PostgresSettings server, IEnumerable<string> tables, IEnumerable<string> tablespaces,
        CancellationToken cancellation)
    {
        (string, string)[] variables =
            [("tables", JsonSerializer.Serialize(tables)), ("tablespaces", JsonSerializer.Serialize(tablespaces))];
        var answer = await new Psql(server) { Variables = variables }
            .WithScript("the query for PostgreSQL's directories", s_query, TimeSpan.FromSeconds(30))
            .ReadAsync(node, cancellation).ConfigureAwait(false);
        var paths = JsonSerializer.Deserialize<Paths>(SafeText.OfJson(answer))!;
        var disks = await DiskSpace
            .ReadAsync(node, [.. paths.Data, .. paths.Temporary, paths.Wal], cancellation, server.User)
            .ConfigureAwait(false);
        var count = paths.Data.Length;
        return new ServerDisks(node.Name, [.. disks.Take(count)], [.. disks.Skip(count).SkipLast(1)], disks[^1])
        {
            WalGrowth = paths.WalGrowth,
            Backlog = paths.Backlog,
        };
    }

    private sealed record Paths(string[] Data, string[] Temporary, string Wal, long Backlog, long? WalGrowth);
}
