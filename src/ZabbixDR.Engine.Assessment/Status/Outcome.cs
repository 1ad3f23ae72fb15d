namespace ZabbixDR.Engine.Status;

/// <summary>What becomes of a service after a loss.</summary>
/// <param name="Status">The verdict.</param>
/// <param name="Text">In words.</param>
/// <param name="Outage">How long it is away; null if it needs an operator, or if that is not known.</param>
internal sealed record Outcome(CheckStatus Status, string Text, TimeSpan? Outage)
{
    public static Outcome Untouched { get; } = new(CheckStatus.Pass, "", TimeSpan.Zero);

    /// <summary>The primary afterwards.</summary>
    public ServerReading? Primary { get; init; }

    /// <summary>The other servers that may win the race: the WAL that each has at that moment decides.</summary>
    public IReadOnlyList<ServerReading> OtherCandidates { get; init; } = [];

    /// <summary>The data that can be lost, in bytes; null if it is not known.</summary>
    public long? LossBytes { get; init; }

    /// <summary>What the operator does.</summary>
    public Advice? Command { get; init; }

    public static Outcome Down(string text, Advice command) => new(CheckStatus.Fail, text, null) { Command = command };

    public static Outcome Unknown(string text, string remedy) =>
        new(CheckStatus.Error, text, null) { Command = remedy };
}
