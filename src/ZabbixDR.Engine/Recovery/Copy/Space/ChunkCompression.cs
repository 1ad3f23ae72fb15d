using ZabbixDR.Engine.Zabbix;

namespace ZabbixDR.Engine.Recovery.Copy.Space;

/// <summary>
/// Compresses the chunks that have received values, if the table's policy would. The policy runs only every few hours,
/// and until then restored history takes many times the space that it had.
/// </summary>
/// <param name="primary">The node of the primary.</param>
/// <param name="server">The connection settings.</param>
/// <param name="schema">Zabbix's schema.</param>
/// <param name="guard">Tells whether there is space for the sort.</param>
/// <param name="messages">Receives the progress, and a warning for each chunk that stays uncompressed.</param>
internal sealed class ChunkCompression(
    IChangingNode primary, PostgresSettings server, ZabbixSchema schema, DiskGuard guard,
    IProgress<OperationMessage>? messages)
{
    private static readonly string s_list = EmbeddedText.Read("list-complete-chunks.sql");
    private static readonly string s_compress =
        Hypertables.UseCompression + OwnerFunctions.ReadWith("compress-chunk.sql");

    private static readonly TimeSpan s_limit = TimeSpan.FromHours(12);

    private readonly HashSet<long> _failed = [];

    /// <summary>Compresses the complete chunks. The values are there without that, so a failure is a warning.</summary>
    /// <param name="written">The times of the first and the last value that was written or compared.</param>
    /// <param name="next">The earliest time of the values that follow; null if none do.</param>
    /// <param name="cancellation">Ends it. The server rolls back the chunk that it works on.</param>
    public async Task RunAsync(
        ValueTable table, (long First, long Last) written, long? next, CancellationToken cancellation)
    {
        var before = Math.Min(table.Compression?.Before ?? long.MinValue, next ?? long.MaxValue);
        if (table.Compression is not { } policy || written.First >= before)
        {
            return;
        }

        (string, string)[] variables =
        [
            ("table", table.Name), ("first", $"{written.First}"), ("last", $"{written.Last}"), ("before", $"{before}"),
            ("recompresses", $"{policy.Recompresses}"),
        ];
        var psql = new Psql(server) { Variables = variables }
            .WithScript("the list of uncompressed chunks", schema.SetVariable + s_list, s_limit);
        var (list, failure) = await DrException.TryAsync(() => psql.ReadAsync(primary, cancellation))
            .ConfigureAwait(false);
        Warn("The restored chunks", failure?.Finding);
        var chunks = (list ?? "").Split('\n', StringSplitOptions.RemoveEmptyEntries)
            .Select(line => JsonSerializer.Deserialize<Chunk>(SafeText.OfJson(line))!);
        foreach (var chunk in chunks.Where(chunk => !_failed.Contains(chunk.Oid)))
        {
            messages?.Report(OperationMessage.Of(new OperationProgress($"Compressing {chunk.Name} of {table.Name}")));
            if (await CompressAsync(chunk, policy.Ratio, cancellation).ConfigureAwait(false) is { } reason)
            {
                _failed.Add(chunk.Oid);
                Warn($"The new rows in chunk {chunk.Name}", reason);
            }
        }

        void Warn(string what, string? reason)
        {
            if (reason is not null)
            {
                var text = $"{what} of {table.Name} stay uncompressed until the compression policy runs: {reason}.";
                messages?.Report(new OperationMessage(IsWarning: true, text));
            }
        }
    }

    // Returns why the chunk was not compressed, or null.
    private async Task<string?> CompressAsync(Chunk chunk, double ratio, CancellationToken cancellation)
    {
        // The ratio is of the rows with their indexes, which take about as much again. The compressed rows that the
        // chunk has already may all be written anew.
        var compressed = (long)(chunk.Bytes * Math.Min(2 * ratio, 1)) + chunk.Compressed;
        var need = new DiskNeed(compressed, compressed) { Temporary = chunk.Bytes };
        if (DiskGuard.Lacking(await guard.MeasureAsync(need, cancellation).ConfigureAwait(false)) is [var disk, ..])
        {
            return $"{disk}";
        }

        var psql = new Psql(server) { Variables = [("chunk", $"{chunk.Oid}")] }
            .WithScript("the compression of a chunk", s_compress, s_limit);
        var (result, failure) = await DrException
            .TryAsync(() => ServerCrash.WatchAsync(psql.RunAsync(primary, cancellation))).ConfigureAwait(false);
        if (failure?.Cause is ServerCrash)
        {
            throw failure;
        }

        // A recompression that meets a concurrent change gives up with a warning. Other warnings are only advice.
        return failure?.Finding
            ?? Psql.Warnings(result!).FirstOrDefault(text => text.Contains("skipping", StringComparison.Ordinal));
    }

    private sealed record Chunk(long Oid, string Name, long Bytes, long Compressed);
}
