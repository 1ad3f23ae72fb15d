using System.Collections.Concurrent;

namespace ZabbixDR.Pipeline.Parameters;

/// <summary>
/// Refuses a piped object that is meant for no parameter of a cmdlet, and says what the cmdlet takes. PowerShell would
/// bind it by a property that happens to match, or fail without a hint. The guard sits on a dynamic parameter that
/// exists only in a pipeline: PowerShell offers it each object, and it never takes one.
/// </summary>
internal sealed class PipelineGuardAttribute : ArgumentTransformationAttribute
{
    private const string ParameterName = "PipelineInput";
    private static readonly ConcurrentDictionary<Type, IReadOnlyList<PipelineParameter>> s_parameters = new();

    private readonly AsyncCmdlet _cmdlet;
    private readonly IReadOnlyList<PipelineParameter> _parameters;
    private bool _hasPassedAny;

    private PipelineGuardAttribute(AsyncCmdlet cmdlet) =>
        (_cmdlet, _parameters) = (cmdlet, s_parameters.GetOrAdd(cmdlet.GetType(), PipelineParameter.Of));

    /// <summary>The dynamic parameters of a cmdlet that gets pipeline input; null if it needs no guard.</summary>
    public static RuntimeDefinedParameterDictionary? For(AsyncCmdlet cmdlet)
    {
        var guard = new PipelineGuardAttribute(cmdlet);
        if (guard._parameters.Any(guard.HasScriptBlock))
        {
            return null;
        }

        // In further parameter sets, the guard would change which one PowerShell chooses.
        var sets = guard._parameters.SelectMany(parameter => parameter.Sets).Distinct().ToList();
        if (sets.Count == 0 || sets.Contains(ParameterAttribute.AllParameterSets))
        {
            sets = [ParameterAttribute.AllParameterSets];
        }

        var attributes = sets.Select(
            set => new ParameterAttribute { ParameterSetName = set, ValueFromPipeline = true, DontShow = true });
        var typeName = new PSTypeNameAttribute(typeof(object).FullName);
        return new() { [ParameterName] = new(ParameterName, typeof(object), [guard, typeName, .. attributes]) };
    }

    /// <inheritdoc/>
    public override object? Transform(EngineIntrinsics engineIntrinsics, object? inputData)
    {
        var piped = inputData is null ? null : PSObject.AsPSObject(inputData);
        if (piped is null || _parameters.Any(parameter => parameter.Takes(piped, engineIntrinsics)))
        {
            _hasPassedAny |= piped is not null;
            _cmdlet.Piped = piped;
            throw PipedObject.Declined("The object is for another parameter.");
        }

        // A wrong first object means a wrong pipeline: one error says so. A later one is one failed item.
        var message = PipelineRefusal.Text(_cmdlet.MyInvocation.MyCommand.Name, _parameters, piped);
        return _hasPassedAny
            ? throw new ArgumentTransformationMetadataException(message)
            : EndPipeline(new(new ParameterBindingException(message), ErrorId, ErrorCategory.InvalidArgument, piped));
    }

    // PowerShell adds an error of its own to each exception of a transformation. So the pipeline ends a step later,
    // when PowerShell enumerates this value to check the PSTypeName of its items.
    private IEnumerable<object> EndPipeline(ErrorRecord error)
    {
        _cmdlet.ThrowTerminatingError(error);
        yield break;
    }

    // Scripts know the ids that PowerShell gives without the guard.
    private string ErrorId => _parameters.Any(parameter => parameter.Target is { LeavesOthers: false })
        ? "ParameterArgumentTransformationError"
        : "InputObjectNotBound";

    // With -Path { $_.File }, the user says what to take from each object. PowerShell keeps a placeholder until then.
    private bool HasScriptBlock(PipelineParameter parameter) =>
        _cmdlet.MyInvocation.BoundParameters.GetValueOrDefault(parameter.Property.Name) is { } value
        && !parameter.Property.PropertyType.IsInstanceOfType(value)
        && !parameter.Property.PropertyType.IsInstanceOfType(PipedObject.Base(value));
}
