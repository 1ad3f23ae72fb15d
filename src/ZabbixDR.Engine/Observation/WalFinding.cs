namespace ZabbixDR.Engine.Observation;

/// <summary>One reason why a server is not proven to have every commit.</summary>
/// <param name="Text">The reason, as a clause.</param>
internal sealed record WalFinding(WalFindingKind Kind, string Text)
{
    /// <summary>Whether only etcd's leader position shows it. That also counts unconfirmed WAL.</summary>
    public bool IsOfPosition { get; init; }

    /// <summary>Whether a source is ahead of all that is known of the server, whose own WAL was not measured.</summary>
    public bool IsOfUnmeasured { get; init; }

    /// <summary>Joins the reasons; null if there are none.</summary>
    public static string? Join(IEnumerable<WalFinding> findings) =>
        string.Join("; ", findings.Select(one => one.Text)) is { Length: > 0 } text ? text : null;
}

internal enum WalFindingKind
{
    /// <summary>A source cannot be read. The others agree on the server.</summary>
    Unread,

    /// <summary>A source has commits on a timeline that a recorded promotion has left behind.</summary>
    Superseded,

    /// <summary>Another server has been the primary on the same timeline, and may have other commits.</summary>
    Diverged,

    /// <summary>Another server cannot be compared with this one, and may have newer data.</summary>
    Unproven,

    /// <summary>A source shows later WAL, or the server's own files do not show that it reaches the others.</summary>
    Behind,
}
