namespace ZabbixDR.Engine;

/// <summary>
/// How long the management host waits for answers. All limits grow with access.connectTimeout. None shrinks
/// with it: a fast network makes no service faster.
/// </summary>
/// <param name="connectTimeout">The setting; null for its default.</param>
public sealed class AnswerLimits(TimeSpan? connectTimeout)
{
    private readonly double _factor = Math.Max(1, connectTimeout / AccessSettings.DefaultConnectTimeout ?? 1);

    /// <summary>The limits where the topology does not set access.connectTimeout.</summary>
    public static AnswerLimits Default { get; } = new(null);

    /// <summary>For all answers together. A dead site delays a reading by this time.</summary>
    public TimeSpan Usual => TimeSpan.FromSeconds(3.5 * _factor);

    /// <summary>For the answers of a host that is on, but slow.</summary>
    public TimeSpan Longer => TimeSpan.FromSeconds(15 * _factor);

    /// <summary>For the other servers to report that they accept writes too, once a primary is proven.</summary>
    public TimeSpan Grace => TimeSpan.FromSeconds(3 * _factor);

    /// <summary>For a TCP handshake. A lost SYN is repeated after one second (RFC 6298).</summary>
    public TimeSpan Handshake => Usual / 2;

    /// <summary>For a client to connect to its service. It outlasts a reading with both of its limits.</summary>
    public TimeSpan Client => TimeSpan.FromSeconds(19 * _factor);

    /// <summary>Scales a limit for an answer. One above a minute is for work, which the link does not slow.</summary>
    public TimeSpan Scale(TimeSpan limit) => limit.TotalMinutes is > 0 and <= 1 ? limit * _factor : limit;
}
