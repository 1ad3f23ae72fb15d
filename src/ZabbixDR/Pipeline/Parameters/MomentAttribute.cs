using System.Globalization;

namespace ZabbixDR.Pipeline.Parameters;

/// <summary>
/// Passes a time on as the text that the user typed, with its offset. If the parameter had a date type, PowerShell
/// would read a time without an offset in the time zone of this machine. A date object keeps its offset if it has one.
/// </summary>
public sealed class MomentAttribute : ArgumentTransformationAttribute
{
    /// <inheritdoc/>
    public override object? Transform(EngineIntrinsics engineIntrinsics, object? inputData)
    {
        var given = inputData is PSObject wrapped ? wrapped.BaseObject : inputData;
        return given switch
        {
            DateTimeOffset moment => moment.ToString("o", CultureInfo.InvariantCulture),
            DateTime date => date.ToString("o", CultureInfo.InvariantCulture),
            null or IConvertible or TimeSpan => inputData,

            // The text of its copy from a job has the offset.
            _ when PSObject.AsPSObject(inputData).OriginalType() == typeof(DateTimeOffset).FullName => inputData,
            _ => throw PipedObject.Declined(
                $"A {given.GetType().Name} is not a time. Give a date, or a string such as '2026-03-14 02:40:00+00'."),
        };
    }
}
