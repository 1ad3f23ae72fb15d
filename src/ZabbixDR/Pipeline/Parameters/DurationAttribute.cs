using System.Globalization;
using System.Management.Automation;
using ZabbixDR.Engine.Topology;

namespace ZabbixDR.Pipeline.Parameters;

/// <summary>
/// Reads a duration with a unit as in the topology file (30s, 15m, 4h, 7d), or PowerShell's own format (7.00:00:00).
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
            0 when IsLimit => throw Refused(duration, "leaves no time. Use a duration such as 30s, 15m or 4h"),
            _ when IsLimit && duration > s_longestLimit => throw Refused(duration, "is too long. The maximum is 49d"),
            _ => duration,
        };
    }

    private static TimeSpan Parse(string text)
    {
        if (text.Contains(':', StringComparison.Ordinal)
            && TimeSpan.TryParse(text, CultureInfo.InvariantCulture, out var written))
        {
            return written;
        }

        return text.Length > 0 && !char.IsAsciiDigit(text[^1]) && DurationText.Parse(text) is { } duration
            ? duration
            : throw new ArgumentTransformationMetadataException(
                $"'{text}' is not a duration. Use a number with a unit (30s, 15m, 4h, 7d), or d.hh:mm:ss.");
    }

    private static ArgumentTransformationMetadataException Refused(TimeSpan duration, string why) =>
        new(string.Create(CultureInfo.InvariantCulture, $"{duration:c} {why}."));
}
