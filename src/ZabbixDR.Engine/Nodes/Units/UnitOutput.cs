using System.Buffers;

namespace ZabbixDR.Engine.Nodes.Units;

/// <summary>Reads a unit's output in pieces.</summary>
internal static class UnitOutput
{
    // One or two pieces are held in memory, however much the unit prints. With a round trip of 100 ms for each piece,
    // this size allows 40 MiB a second.
    private const int PieceSize = 4 * 1024 * 1024;

    // Most output fits into this first piece, which is small enough for the shared shell.
    private const int FirstPieceSize = 64 * 1024;

    private static readonly TimeSpan LongestPause = TimeSpan.FromSeconds(10);

    // How often tail(1) checks on the node whether the program has ended.
    private const string TailInterval = "0.1";

    // What systemd does after the program's end: two short programs and a sync.
    private static readonly TimeSpan RecordingTime = TimeSpan.FromMilliseconds(50);

    // After this time a new tail starts, so that a node that no longer answers is noticed. That costs one check.
    private static readonly TimeSpan TailTime = TimeSpan.FromMinutes(1);

    /// <summary>
    /// Copies the output until the unit ends. tail(1) waits on the node and sends new output. It is started again if it
    /// was cut off. Repeated questions instead would slow down the work that they wait for.
    /// </summary>
    public static async Task<UnitReading> FollowAsync(
        INode node, UnitName name, long offset, Stream destination, CancellationToken cancellation)
    {
        using var counted = new CountingStream(destination);
        while (true)
        {
            // First the state, then the output: then the output of an ended unit is complete.
            var (process, ended) = await Poll.UpTo(LongestPause)
                .UntilAsync(ReadAsync, read => read.Process != 0 || read.Ended is not null, cancellation)
                .ConfigureAwait(false);
            if (ended is not null)
            {
                if (ended.State is not (UnitState.Absent or UnitState.NeverBegan))
                {
                    await CopyAsync(node, name, offset + counted.Written, counted, cancellation).ConfigureAwait(false);
                }

                return ended;
            }

            await TailAsync(node, name, process, offset + counted.Written, counted, cancellation).ConfigureAwait(false);
        }

        async Task<(int Process, UnitReading? Ended)> ReadAsync()
        {
            var (isActive, process) = await UnitReader.AskAsync(node, name, cancellation).ConfigureAwait(false);
            return (process, isActive ? null : await ReadEndAsync(node, name, cancellation).ConfigureAwait(false));
        }
    }

    /// <summary>Waits until the unit no longer runs.</summary>
    /// <param name="name">The unit.</param>
    public static async Task<UnitReading> WaitAsync(INode node, UnitName name, CancellationToken cancellation)
    {
        return (await Poll.UpTo(LongestPause)
            .UntilAsync(() => ReadEndAsync(node, name, cancellation), ended => ended is not null, cancellation)
            .ConfigureAwait(false))!;
    }

    private static async Task<UnitReading?> ReadEndAsync(INode node, UnitName name, CancellationToken cancellation) =>
        await UnitReader.ReadAsync(node, name, cancellation).ConfigureAwait(false) is
        { State: not UnitState.Running } reading ? reading : null;

    /// <summary>Copies the output from an offset up to its current end.</summary>
    /// <returns>The number of copied bytes.</returns>
    public static async Task<long> CopyAsync(
        INode node, UnitName name, long offset, Stream destination, CancellationToken cancellation)
    {
        var first = await node.RunAsync(Piece(name, offset, FirstPieceSize), cancellation).ConfigureAwait(false);
        await destination.WriteAsync(first.Bytes.ToArray(), cancellation).ConfigureAwait(false);
        var copied = first.Bytes.Length;
        using var piece = new MemoryStream();
        for (var hasMore = copied == FirstPieceSize; hasMore; hasMore = piece.Length == PieceSize)
        {
            piece.SetLength(0);
            await node.RunAsync(Piece(name, offset + copied, PieceSize), piece, cancellation).ConfigureAwait(false);

            // Only whole pieces: after a broken connection, the length of the destination shows where to continue.
            var bytes = piece.GetBuffer().AsMemory(0, (int)piece.Length);
            await destination.WriteAsync(bytes, cancellation).ConfigureAwait(false);
            copied += piece.Length;
        }
        return copied;
    }

    // Copies new output until the program has ended.
    private static async Task TailAsync(
        INode node, UnitName name, int process, long offset, Stream destination, CancellationToken cancellation)
    {
        var follow = new ObservingCommand(
            "tail",
            "--follow=descriptor",
            string.Create(CultureInfo.InvariantCulture, $"--pid={process}"),
            $"--sleep-interval={TailInterval}",
            string.Create(CultureInfo.InvariantCulture, $"--bytes=+{offset + 1}"),
            "--",
            new UnitFolder(name).Output)
        {
            User = "root",
            TimeLimit = TailTime,
        };
        try
        {
            await node.RunAsync(follow, destination, cancellation).ConfigureAwait(false);
            await Clock.DelayAsync(RecordingTime, cancellation).ConfigureAwait(false);
        }
        catch (DrException cut) when (NodeErrors.IsCutOff(cut))
        {
            // The next check shows whether the node can be reached.
        }
    }

    private static ObservingCommand Piece(UnitName name, long offset, int size) =>
        new(
            "dd",
            $"if={new UnitFolder(name).Output}",
            "iflag=skip_bytes,count_bytes,fullblock",
            "bs=65536",
            string.Create(CultureInfo.InvariantCulture, $"skip={offset}"),
            string.Create(CultureInfo.InvariantCulture, $"count={size}"),
            "status=none")
        {
            User = "root",
        };
}
