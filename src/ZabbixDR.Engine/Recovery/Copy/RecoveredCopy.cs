using System.Globalization;
using System.Text;
using ZabbixDR.Engine.Nodes;

namespace ZabbixDR.Engine.Recovery.Copy;

/// <summary>A copy that was read at some stops.</summary>
/// <param name="Plan">Its plan.</param>
/// <param name="Stops">The stops whose output is complete.</param>
/// <param name="Database">Its server, which runs only if it was promoted.</param>
/// <param name="ReachedTime">The time of the last commit of a promoted copy.</param>
internal sealed record RecoveredCopy(
    CopyPlan Plan, IReadOnlyList<CopyStop> Stops, DatabaseCopy Database, DateTimeOffset? ReachedTime)
{
    /// <summary>Reads one of several equal shares of a script's output. Each has whole lines.</summary>
    public Task ReadAsync(
        CopyStop stop, int script, (int Number, int Of) share, Stream destination, CancellationToken cancellation) =>
        RunAsync($"split -n l/{share.Number}/{share.Of} -- \"$1\"", [stop.OutputOf(script)], destination, cancellation);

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

    /// <summary>
    /// Reads the output of each script of each stop. Rows have passwords and keys, so this machine keeps them only in
    /// memory. PostgreSQL's text has no NUL, which therefore ends each.
    /// </summary>
    public async Task<Dictionary<CopyStop, byte[][]>> ReadAllAsync(CancellationToken cancellation)
    {
        using var all = new MemoryStream();
        var files = Stops.SelectMany(stop => stop.Scripts.Select((_, index) => stop.OutputOf(index)));
        foreach (var some in files.Chunk(500))
        {
            await RunAsync("for file; do cat -- \"$file\"; printf '\\0'; done", some, all, cancellation)
                .ConfigureAwait(false);
        }

        var rest = all.GetBuffer().AsMemory(0, (int)all.Length);
        return Stops.ToDictionary(stop => stop, stop => stop.Scripts.Select(_ => Next()).ToArray());

        byte[] Next()
        {
            var output = rest[..rest.Span.IndexOf((byte)0)].ToArray();
            rest = rest[(output.Length + 1)..];
            return output;
        }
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
