using ZabbixDR.Engine.PgBackRest;
using ZabbixDR.Engine.PgBackRest.Output;
using ZabbixDR.Engine.PgBackRest.Wal;

namespace ZabbixDR.Engine.Recovery.Targets;

/// <summary>Reads archived segments. archive-get does not compare a segment with the checksum in its name.</summary>
/// <param name="node">The node that reads.</param>
/// <param name="repository">The repository's number.</param>
/// <param name="data">A data directory of the database there; null for the configured one.</param>
internal sealed class VerifySegments(DeploymentSession deployment, INode node, int repository, string? data = null)
{
    private const int NameWithChecksum = WalSegment.NameLength + 41;
    private const int Batch = 100;

    /// <summary>The first one that does not come whole; null if all do.</summary>
    public async Task<UnreadableSegment?> FindFirstAsync(
        WalArchive archive, IEnumerable<WalSegment> segments, CancellationToken cancellation)
    {
        var names = segments.Where(archive.Segments.ContainsKey)
            .Select(segment => archive.Segments[segment].Path.Split('/')[^1][..NameWithChecksum]);
        foreach (var batch in names.Chunk(Batch))
        {
            var command = deployment.PgBackRest.On(node)
                .FindUnreadable(repository, data, batch, ReadRecoveryWindows.SegmentTimeLimit * batch.Length);
            var result = await node.RunAsync(command, cancellation).ConfigureAwait(false);
            if (result.Output.TrimEnd().Split('\n') is [.. var said, ['@', .. var name]])
            {
                var error = said.SkipWhile(line => !line.Contains("ERROR: [", StringComparison.Ordinal)).ToList();
                var reason = PgBackRestText.Printable(BackupConsole.ErrorIn(string.Join('\n', error)));
                return new(name, error is [] ? UnreadableSegment.WrongContent : reason.ReplaceLineEndings(" "));
            }
        }

        return null;
    }

    /// <summary>The segments that a path replays, and perhaps some after its target.</summary>
    public static IEnumerable<WalSegment> Of(WindowSpan span, RecoveryPath path, RecoveryTarget target)
    {
        var archive = span.Archive;
        var (first, consistent) = archive.NeededBy(path.Set)!.Value;
        var last = Math.Min(span.Span.Last.Number, (target.AsLsn?.Position / archive.SegmentSize) + 1 ?? long.MaxValue);
        for (var number = first.Number; number <= last; number++)
        {
            var segment = span.Span.Way.At(number, archive.SegmentSize);
            yield return number <= consistent.Number ? first with { Number = number } : segment;
        }
    }
}
