using ZabbixDR.Engine.PgBackRest.Output;

namespace ZabbixDR.Engine.PgBackRest.Wal;

/// <summary>Finds the size of the WAL segments in an archive. It needs no server and no data directory.</summary>
internal sealed class SegmentSizes(PgBackRestCommands commands, INode node)
{
    /// <summary>segment-size.sh, with what it calls.</summary>
    public static string Script { get; } =
        $"export unpack_program={ShellQuoting.Quote([NodeScript.Read("unpack-start.py")])}\n"
        + $"{ConsoleLine.WithoutWarnings}\n{NodeScript.Read("segment-size.sh")}";

    /// <summary>
    /// The size that follows from the positions and segment names of a database's sets; null if several sizes fit. That
    /// is so if each set lies in the first segment of 4 GiB of WAL.
    /// </summary>
    public static long? Of(IEnumerable<PgBackRestBackup> sets) => sets.OrderByDescending(set => set.StoppedAt)
        .Where(set => set is { WalStart: not null, LsnStart: not null })
        .Select(set => WalSegment.SizeFrom(set.WalStart!, PgLsn.Parse(set.LsnStart!)))
        .FirstOrDefault(size => size is not null);

    /// <summary>Reads the size from the first of these segments that is intact.</summary>
    /// <exception cref="DrException"><c>SegmentSizeUnknown</c>, and those of <see cref="INode"/>.</exception>
    public async Task<long> ReadAsync(
        int repository, string archive, IReadOnlyList<string> segments, CancellationToken cancellation)
    {
        var error = "";
        foreach (var segment in segments)
        {
            var result = await node.RunAsync(commands.ReadSegmentSize(repository, archive, segment), cancellation)
                .ConfigureAwait(false);
            if (long.TryParse(result.Output, CultureInfo.InvariantCulture, out var size) && WalSegment.IsSize(size))
            {
                return size;
            }

            error = result.Error.Trim().Split('\n')[^1];
        }

        throw SegmentSizeUnknown(repository, segments, error);
    }

    /// <error>No archived WAL segment that was tried tells the size of the segments.</error>
    private DrException SegmentSizeUnknown(int repository, IEnumerable<string> segments, string error) =>
        DrException.Of(
            DrErrorKind.InvalidData,
            node.Name,
            $"Reading the size of the WAL segments in repository {repository}",
            $"{string.Join(", ", segments)} could not be read. {PgBackRestText.Printable(error)}".TrimEnd(' ', '.'),
            "Check the storage with Debug-DrDeployment, and that the node has python3. "
                + "If the database runs, take a full backup.");
}
