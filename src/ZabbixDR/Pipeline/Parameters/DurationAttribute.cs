using System.Globalization;
using ZabbixDR.Engine.Topology;

namespace ZabbixDR.Pipeline.Parameters;

/// <summary>
/// Reads a duration as in the topology file (30s, 1 d 6 h, 24:00:00), or takes a TimeSpan.
/// Refuses a number without a unit, because PowerShell would read it as ticks. Refuses a negative duration: a script
/// gets one if it subtracts in the wrong order or too late.
/// </summary>
public sealed class DurationAttribute : ArgumentTransformationAttribute
{
    // The timers of .NET can wait only some hours longer.
    private static readonly TimeSpan s_longestLimit = TimeSpan.FromDays(49);

    /// <summary>
    /// True if something is stopped after this time. The duration must then be more than 0 and at most 49 days.
    /// </summary>
    public bool IsLimit { get; set; }

    /// <inheritdoc/>
    public override object? Transform(EngineIntrinsics engineIntrinsics, object? inputData)
    {
        var given = inputData is PSObject wrapped ? wrapped.BaseObject : inputData;
        if (given is null)
        {
            return inputData;
        }

        // PowerShell reads 7d as the decimal 7. Converted to text, it is what the user typed.
        var duration = given as TimeSpan? ?? Parse(LanguagePrimitives.ConvertTo<string>(inputData));
        return duration.Ticks switch
        {
            < 0 => throw Refused(duration, "is negative. Use a duration such as 30s, 15m, 4h or 7d"),
            0 when IsLimit => throw Refused(duration, "is too short. Use a duration such as 30s, 15m or 4h"),
            _ when IsLimit && duration > s_longestLimit => throw Refused(duration, "is too long. The maximum is 49d"),
            _ => duration,
        };
    }

    private static TimeSpan Parse(string text)
    {
        var isNumber = long.TryParse(text, CultureInfo.InvariantCulture, out _);
        var (duration, why) = isNumber ? (null, "it has no unit") : DurationText.Read(text);
        return duration ?? throw new ArgumentTransformationMetadataException(
            $"'{text}' is not a duration: {why}. Use one such as {DurationText.Examples}.");
    }

    private static ArgumentTransformationMetadataException Refused(TimeSpan duration, string why) =>
        new(string.Create(CultureInfo.InvariantCulture, $"{duration:c} {why}."));
}
