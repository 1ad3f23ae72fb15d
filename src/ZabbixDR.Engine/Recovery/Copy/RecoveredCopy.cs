namespace ZabbixDR.Engine.Recovery.Copy;

/// <summary>A copy that was read at some stops.</summary>
/// <param name="Stops">The stops whose output is complete.</param>
/// <param name="Database">Its server, which runs only if it was promoted.</param>
/// <param name="ReachedTime">The time of the last commit of a promoted copy.</param>
internal sealed record RecoveredCopy(
    CopyPlan Plan, IReadOnlyList<CopyStop> Stops, DatabaseCopy Database, DateTimeOffset? ReachedTime)
{
    /// <summary>Reads some bytes of a script's output. At its end there are fewer, or none.</summary>
    public async Task<ReadOnlyMemory<byte>> ReadAsync(
        CopyStop stop, int script, long offset, int count, CancellationToken cancellation)
    {
        using var part = new MemoryStream();
        var read = $"dd if=\"$1\" bs=1M iflag=skip_bytes,count_bytes skip={offset} count={count} status=none";
        await RunAsync(read, [stop.OutputOf(script)], part, cancellation).ConfigureAwait(false);
        return part.GetBuffer().AsMemory(0, (int)part.Length);
    }

    /// <summary>Counts the lines and bytes of the output of some scripts.</summary>
    public async Task<IReadOnlyList<(long Rows, long Bytes)>> MeasureAsync(
        IEnumerable<(CopyStop Stop, int Script)> outputs, CancellationToken cancellation)
    {
        using var counts = new MemoryStream();
        foreach (var some in outputs.Select(one => one.Stop.OutputOf(one.Script)).Chunk(500))
        {
            await RunAsync("for file; do wc -lc <\"$file\"; done", some, counts, cancellation).ConfigureAwait(false);
        }

        var numbers = Encoding.UTF8.GetString(counts.ToArray())
            .Split([' ', '\n'], StringSplitOptions.RemoveEmptyEntries)
            .Select(number => long.Parse(number, CultureInfo.InvariantCulture));
        return [.. numbers.Chunk(2).Select(pair => (pair[0], pair[1]))];
    }

    /// <summary>Reads the output of each script of each stop.</summary>
    public async Task<Dictionary<CopyStop, PackedRows[]>> ReadAllAsync(CancellationToken cancellation)
    {
        using var all = new PackedRows.Packer();
        var files = Stops.SelectMany(stop => stop.Scripts.Select((_, index) => stop.OutputOf(index)));
        foreach (var some in files.Chunk(500))
        {
            await RunAsync("for file; do cat -- \"$file\"; printf '\\0'; done", some, all, cancellation)
                .ConfigureAwait(false);
        }

        var outputs = new Queue<PackedRows>(all.Outputs);
        return Stops.ToDictionary(stop => stop, stop => stop.Scripts.Select(_ => outputs.Dequeue()).ToArray());
    }

    private async Task RunAsync(string script, string[] files, Stream destination, CancellationToken cancellation)
    {
        var paths = files.Select(file => $"{Plan.Unit.Scratch.Directory}/{file}");
        var command = new ObservingCommand("sh", ["-ec", script, "sh", .. paths])
        {
            User = Database.Server.User,
            TimeLimit = Database.TimeLimit,
            Title = "the reading of the rows of the copy",
        };
        await Database.Node.RunAsync(command, destination, cancellation).ConfigureAwait(false);
    }
}
