namespace ZabbixDR.Engine.Nodes.Probes;

/// <summary>The difference between a node's clock and this machine's.</summary>
/// <param name="Skew">How far the node's clock is ahead; negative if it is behind.</param>
/// <param name="Uncertainty">The possible error of the skew in both directions: half the time of the request.</param>
public sealed record NodeClock(TimeSpan Skew, TimeSpan Uncertainty)
{
    private const int Attempts = 10;
    private static readonly TimeSpan s_precise = TimeSpan.FromSeconds(0.5);

    /// <summary>Whether the answer came fast enough for a verdict near a limit.</summary>
    public bool IsPrecise => Uncertainty <= s_precise;

    /// <summary>The minimum difference between the clocks.</summary>
    public TimeSpan AtLeast => Skew.Duration() > Uncertainty ? Skew.Duration() - Uncertainty : TimeSpan.Zero;

    /// <summary>That minimum, negative if the node's clock is behind.</summary>
    internal TimeSpan CertainSkew => Skew < TimeSpan.Zero ? -AtLeast : AtLeast;

    /// <summary>Reads the node's time. A login or a busy node delays an answer, so the fastest one counts.</summary>
    /// <exception cref="DrException"><c>ClockUnreadable</c>, and those of <see cref="INode"/>.</exception>
    public static async Task<NodeClock> ReadAsync(INode node, CancellationToken cancellation)
    {
        var best = await ReadOnceAsync(node, cancellation).ConfigureAwait(false);
        for (var attempt = 1; attempt < Attempts && !best.IsPrecise; attempt++)
        {
            var next = await ReadOnceAsync(node, cancellation).ConfigureAwait(false);
            best = next.Uncertainty < best.Uncertainty ? next : best;
        }

        return best;
    }

    /// <summary>Reads the node's time with one request, which is enough to find a large difference.</summary>
    internal static async Task<NodeClock> ReadOnceAsync(INode node, CancellationToken cancellation)
    {
        var asked = Clock.Now;
        var watch = ElapsedTimer.StartNew();
        var result = await node.RunAsync(new ObservingCommand("date", "+%s.%N"), cancellation).ConfigureAwait(false);
        var answer = result.Output.Trim();
        var half = watch.Elapsed / 2;
        if (!decimal.TryParse(answer, NumberStyles.AllowDecimalPoint, CultureInfo.InvariantCulture, out var seconds))
        {
            throw ClockUnreadable(node, answer);
        }

        var time = DateTimeOffset.UnixEpoch.AddTicks((long)(seconds * TimeSpan.TicksPerSecond));
        return new NodeClock(time - (asked + half), half);
    }

    /// <error>The clock of a node could not be read.</error>
    private static DrException ClockUnreadable(INode node, string answer) => DrException.Of(
        DrErrorKind.InvalidData,
        node.Name,
        "Reading the clock",
        $"date printed '{answer}'",
        "Check that date on the node is the GNU coreutils version.");
}
