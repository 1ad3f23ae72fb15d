using System.Threading.Channels;
using ZabbixDR.Engine.Configuration.Tar;

namespace ZabbixDR.Engine.Recovery.Copy;

/// <summary>
/// One transaction in production that takes rows from a copy. COMMIT is sent only after all else has succeeded, and
/// production has counted as many rows as the copy has sent. If anything fails before, the server rolls back.
/// </summary>
/// <param name="primary">The node of the primary.</param>
/// <param name="server">The primary's connection settings.</param>
/// <param name="timeLimit">The time limit of the whole transaction.</param>
internal sealed class CopyTransaction(
    IChangingNode primary, PostgresSettings server, TimeSpan timeLimit, IProgress<OperationProgress>? progress)
    : IDisposable
{
    private const string Mark = "rows|";
    private const string Begin = "SET lc_messages = 'C';\nBEGIN;\n";
    private static readonly string s_deliver = NodeScript.Read("deliver-messages.sh");
    private readonly Channel<long> _counts = Channel.CreateUnbounded<long>();
    private readonly List<string> _answers = [];
    private readonly CancellationTokenSource _stop = new();
    private NodePipe? _pipe;
    private bool _hasMessages;

    /// <summary>The number of rows that the copy has sent.</summary>
    public long RowsRead { get; private set; }

    /// <summary>The number of rows that production has counted.</summary>
    public long RowsWritten { get; private set; }

    /// <summary>Runs the transaction.</summary>
    /// <param name="fill">Sends its statements and rows.</param>
    /// <param name="cancellation">Ends it. The server rolls back.</param>
    /// <returns>The warnings of the server.</returns>
    /// <exception cref="DrException"><c>RowsMissing</c>, and those of <see cref="INode"/>.</exception>
    public async Task<IEnumerable<string>> RunAsync(
        Func<CancellationToken, Task> fill, CancellationToken cancellation)
    {
        using var stopping = cancellation.Register(_stop.Cancel);
        _pipe = new NodePipe(long.MaxValue, _stop);
        var psql = new Psql(server) { TimeLimit = timeLimit, Title = "the transaction that restores the rows" };
        var command = _hasMessages ? psql.Through(s_deliver) : psql.ToChanging();
        var loading = ServerCrash.WatchAsync(primary.RunAsync(command with { Input = _pipe }, TakeLine, _stop.Token));
        var filling = FillAsync(fill, _stop.Token);

        // If one side fails, the other would wait for it.
        var first = await Task.WhenAny(loading, filling).ConfigureAwait(false);
        if (first == loading || !filling.IsCompletedSuccessfully)
        {
            await _stop.CancelAsync().ConfigureAwait(false);
            await Task.WhenAll(loading, filling).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            cancellation.ThrowIfCancellationRequested();
            await first.ConfigureAwait(false);
        }

        return Psql.Warnings(await loading.ConfigureAwait(false));
    }

    /// <summary>
    /// The same for scripts that lock a table in use while they copy rows. A network that stalls must not keep that
    /// lock held, so psql gets the text of each call only when all of it is on the node. The scripts contain their
    /// rows: <c>CopyAsync</c> cannot be used.
    /// </summary>
    public Task RunInMessagesAsync(Func<CancellationToken, Task> fill, CancellationToken cancellation)
    {
        _hasMessages = true;
        return RunAsync(fill, cancellation);
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        _pipe?.Dispose();
        _stop.Dispose();
    }

    /// <summary>Sends statements.</summary>
    public ValueTask SendAsync(string statements, CancellationToken cancellation) =>
        SendAsync([Encoding.UTF8.GetBytes(statements)], cancellation);

    /// <summary>Sends statements, waits for their end, and returns the lines that they print.</summary>
    public Task<IReadOnlyList<string>> AskAsync(string statements, CancellationToken cancellation) =>
        AskAsync([Encoding.UTF8.GetBytes(statements)], cancellation);

    /// <summary>Runs a script that prints lines of JSON.</summary>
    public Task<IReadOnlyList<T>> AskAsync<T>(string script, CancellationToken cancellation) =>
        AskAsync<T>([Encoding.UTF8.GetBytes(script)], cancellation);

    /// <summary>The same for a script in several parts.</summary>
    public async Task<IReadOnlyList<T>> AskAsync<T>(ReadOnlyMemory<byte>[] script, CancellationToken cancellation)
    {
        var lines = await AskAsync(script, cancellation).ConfigureAwait(false);
        return [.. lines.Select(line => JsonSerializer.Deserialize<T>(SafeText.OfJson(line))!)];
    }

    /// <summary>Copies rows to production that were read before, in the text format of COPY.</summary>
    public Task CopyAsync(PackedRows source, string table, CancellationToken cancellation) => CopyAsync(
        async rows =>
        {
            using var stream = source.Open();
            await stream.CopyToAsync(rows, cancellation).ConfigureAwait(false);
        },
        table,
        cancellation);

    /// <summary>Copies the rows that a function writes to its stream, in the text format of COPY.</summary>
    public async Task CopyAsync(Func<Stream, Task> read, string table, CancellationToken cancellation)
    {
        await SendAsync($"COPY {table} FROM STDIN;\n", cancellation).ConfigureAwait(false);
        using var rows = new RowCounter(_pipe!, Report);
        await read(rows).ConfigureAwait(false);
        await SendAsync($"\\.\nSELECT '{Mark[..^1]}', :ROW_COUNT;\n", cancellation).ConfigureAwait(false);
        var written = await _counts.Reader.ReadAsync(cancellation).ConfigureAwait(false);
        if (written != rows.Rows)
        {
            throw RowsMissing(table, rows.Rows, written);
        }

        RowsRead += rows.Rows;
        RowsWritten += written;
    }

    private async ValueTask SendAsync(ReadOnlyMemory<byte>[] parts, CancellationToken cancellation)
    {
        if (_hasMessages)
        {
            var length = Encoding.UTF8.GetBytes($"{parts.Sum(part => part.Length)}\n");
            await _pipe!.WriteAsync(length, cancellation).ConfigureAwait(false);
        }

        foreach (var part in parts)
        {
            await _pipe!.WriteAsync(part, cancellation).ConfigureAwait(false);
        }
    }

    private async Task<IReadOnlyList<string>> AskAsync(ReadOnlyMemory<byte>[] script, CancellationToken cancellation)
    {
        await SendAsync([.. script, Encoding.UTF8.GetBytes($"SELECT '{Mark[..^1]}', 0;\n")], cancellation)
            .ConfigureAwait(false);
        await _counts.Reader.ReadAsync(cancellation).ConfigureAwait(false);
        string[] lines = [.. _answers];
        _answers.Clear();
        return lines;
    }

    private async Task FillAsync(Func<CancellationToken, Task> fill, CancellationToken cancellation)
    {
        await SendAsync(Begin, cancellation).ConfigureAwait(false);
        await fill(cancellation).ConfigureAwait(false);

        // The last statement may wait for a lock. A COMMIT that psql already has could run after Ctrl+C.
        await AskAsync("", cancellation).ConfigureAwait(false);
        await SendAsync("COMMIT;\n", cancellation).ConfigureAwait(false);
        _pipe!.End();
    }

    private void Report(long rows) => progress?.Report(
        new OperationProgress(string.Create(CultureInfo.InvariantCulture, $"Copying rows: {RowsRead + rows}")));

    private void TakeLine(string line)
    {
        if (line.StartsWith(Mark, StringComparison.Ordinal))
        {
            _counts.Writer.TryWrite(long.Parse(line[Mark.Length..], CultureInfo.InvariantCulture));
        }
        else
        {
            _answers.Add(line);
        }
    }

    /// <error>Not all rows of the copy arrived in production. Nothing was changed.</error>
    private DrException RowsMissing(string table, long read, long written) => DrException.Refusal(
        DrErrorKind.InvalidData,
        primary.Name,
        $"Comparing {table} with the copy",
        string.Create(CultureInfo.InvariantCulture, $"the copy sent {read} rows, and {written} arrived"),
        "Try again.");
}
