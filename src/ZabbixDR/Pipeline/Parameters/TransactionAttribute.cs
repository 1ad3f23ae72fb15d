using System.Collections;
using System.Management.Automation.Language;

namespace ZabbixDR.Pipeline.Parameters;

/// <summary>Tells who gives the name of a host or an item in place of a transaction how to find that.</summary>
public sealed class TransactionAttribute : ArgumentTransformationAttribute
{
    /// <inheritdoc/>
    public override object? Transform(EngineIntrinsics engineIntrinsics, object? inputData)
    {
        var given = PipedObject.Base(inputData);
        var values = given is IList several ? several.Cast<object?>().Select(PipedObject.Base) : [given];
        var name = values.OfType<string>().FirstOrDefault(text => !LanguagePrimitives.TryConvertTo<long>(text, out _));
        if (name is null)
        {
            return inputData;
        }

        var quoted = $"'{CodeGeneration.EscapeSingleQuotedStringContent(name)}'";
        throw new ArgumentTransformationMetadataException(
            $"{quoted} is not the number of a transaction. Find the change by that name, and pipe it to this command: "
            + $"Find-PgRecoveryTarget -After 1d -Name {quoted} -All");
    }
}
