namespace ZabbixDR.Engine.Nodes.Processes;

/// <summary>Writes the input of a program on a node and reads its errors, so that no pipe blocks it.</summary>
internal static class ProcessPipes
{
    private const int ErrorTail = 64 * 1024;

    private static readonly byte[] s_emptyLine = [(byte)'\n'];

    // If one stream is not read any more, the program blocks until its time limit, and the other stream does not end.
    public static async Task OrAbortAsync(Task reading, INodeProcess process)
    {
        try
        {
            await reading.ConfigureAwait(false);
        }
        catch
        {
            process.Abort();
            throw;
        }
    }

    public static async Task KeepTailAsync(Stream source, MemoryStream tail, CancellationToken cancellation)
    {
        var buffer = new byte[8192];
        int read;
        while ((read = await source.ReadAsync(buffer, cancellation).ConfigureAwait(false)) > 0)
        {
            tail.Write(buffer, 0, read);
            if (tail.Length > 2 * ErrorTail)
            {
                var kept = tail.GetBuffer().AsSpan((int)tail.Length - ErrorTail, ErrorTail).ToArray();
                tail.SetLength(0);
                tail.Write(kept);
            }
        }
    }

    public static string Tail(MemoryStream error)
    {
        var length = (int)Math.Min(error.Length, ErrorTail);
        var text = Encoding.UTF8.GetString(error.GetBuffer(), (int)error.Length - length, length);
        return SafeText.Of(Heartbeat.Remove(text));
    }

    // A program that has ended reads nothing more, and whoever writes its input may wait for its answer.
    public static async Task FeedUntilEndAsync(
        INodeProcess process, ReadOnlyMemory<byte> opening, Stream? input, CancellationToken cancellation)
    {
        using var over = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        var feeding = FeedAsync(process, opening, input, over.Token);
        if (await Task.WhenAny(feeding, process.Ended).ConfigureAwait(false) == feeding)
        {
            await feeding.ConfigureAwait(false);
            return;
        }

        await over.CancelAsync().ConfigureAwait(false);
        await feeding.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    // A command without input stays alive through its open standard input (Lifeline), so that is not closed here.
    private static async Task FeedAsync(
        INodeProcess process, ReadOnlyMemory<byte> opening, Stream? input, CancellationToken cancellation)
    {
        if (!await TryWriteAsync(process, opening, cancellation).ConfigureAwait(false))
        {
            return;
        }

        if (input is null)
        {
            do
            {
                await Clock.DelayAsync(Heartbeat.Interval, cancellation).ConfigureAwait(false);
            }
            while (await TryWriteAsync(process, s_emptyLine, cancellation).ConfigureAwait(false));
            return;
        }

        var buffer = new byte[256 * 1024];
        int read;
        while ((read = await input.ReadAsync(buffer, cancellation).ConfigureAwait(false)) > 0)
        {
            if (!await TryWriteAsync(process, buffer.AsMemory(0, read), cancellation).ConfigureAwait(false))
            {
                return;
            }
        }

        await process.Input.DisposeAsync().ConfigureAwait(false);
    }

    // A failed write is no error here. If the program ended before it read all input, its exit code and message say
    // why. If the connection broke, the end of the program is missing.
    public static async Task<bool> TryWriteAsync(
        INodeProcess process, ReadOnlyMemory<byte> content, CancellationToken cancellation)
    {
        try
        {
            if (!content.IsEmpty)
            {
                await process.Input.WriteAsync(content, cancellation).ConfigureAwait(false);
                await process.Input.FlushAsync(cancellation).ConfigureAwait(false);
            }

            return true;
        }
        catch (Exception error) when (error is not OperationCanceledException)
        {
            return false;
        }
    }
}
