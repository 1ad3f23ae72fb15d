namespace ZabbixDR.Engine.Patroni.Rest;

/// <summary>Patroni's answer to a call.</summary>
/// <param name="Status">The HTTP status.</param>
/// <param name="Text">
/// The body; the reason phrase of the status where the body is an HTML page of Python's library.
/// </param>
internal sealed record PatroniAnswer(int Status, string Text)
{
    /// <summary>True where Patroni accepted the call.</summary>
    public bool IsYes => Status is >= 200 and < 300;
}
