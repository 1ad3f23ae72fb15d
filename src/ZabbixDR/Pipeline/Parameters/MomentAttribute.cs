using System.Globalization;
using System.Management.Automation;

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
            _ => inputData,
        };
    }
}
