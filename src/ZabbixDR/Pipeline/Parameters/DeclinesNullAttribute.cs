using System.Management.Automation;

namespace ZabbixDR.Pipeline.Parameters;

/// <summary>
/// PowerShell binds a piped property by an alias too, such as the empty Target of a file. The error about that value
/// would hide the one that says what the command takes, so the parameter stays unbound.
/// </summary>
public sealed class DeclinesNullAttribute : ArgumentTransformationAttribute
{
    /// <inheritdoc/>
    public override object Transform(EngineIntrinsics engineIntrinsics, object? inputData) =>
        inputData ?? throw PipedObject.Declined("The value is null.");
}
