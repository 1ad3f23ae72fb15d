namespace ZabbixDR.Engine.Evidence.Objectives;

/// <summary>An expected loss or outage, and where it comes from.</summary>
/// <param name="Value">The time; null if it is unknown.</param>
/// <param name="IsMeasured">Whether it was measured. Settings alone give only a part of it.</param>
/// <param name="Evidence">Where it comes from, as a sentence.</param>
internal sealed record Estimate(TimeSpan? Value, bool IsMeasured, string Evidence)
{
    /// <summary>A measured value.</summary>
    public static Estimate Measured(TimeSpan value, string evidence) => new(value, IsMeasured: true, evidence);

    /// <summary>What the settings alone take.</summary>
    public static Estimate AtLeast(TimeSpan value, string evidence) => new(value, IsMeasured: false, evidence);

    /// <summary>No value, and why.</summary>
    public static Estimate Unknown(string evidence) => new(null, IsMeasured: false, evidence);

    /// <summary>Whether there will be some loss, although nobody knows how much.</summary>
    public bool IsSome { get; init; }

    /// <summary>Whether everything is lost, which misses any objective.</summary>
    public bool IsTotal { get; init; }

    /// <summary>Compares it with an objective.</summary>
    public DrObjectiveStatus Against(TimeSpan? objective) => (objective, Value) switch
    {
        (null, _) => DrObjectiveStatus.NotSet,
        _ when IsTotal => DrObjectiveStatus.Missed,
        (_, null) => IsSome && objective == TimeSpan.Zero ? DrObjectiveStatus.Missed : DrObjectiveStatus.Unknown,
        _ when Value > objective => DrObjectiveStatus.Missed,
        _ => IsMeasured ? DrObjectiveStatus.Met : DrObjectiveStatus.Unknown,
    };
}
