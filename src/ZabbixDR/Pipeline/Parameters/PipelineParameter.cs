using System.Reflection;

namespace ZabbixDR.Pipeline.Parameters;

/// <summary>A parameter that takes pipeline input, as its attributes describe it.</summary>
internal sealed class PipelineParameter
{
    private readonly object[] _attributes;
    private readonly ParameterAttribute[] _sets;

    private PipelineParameter(PropertyInfo property)
    {
        (Property, _attributes) = (property, property.GetCustomAttributes(inherit: false));
        _sets = [.. All<ParameterAttribute>()
            .Where(set => set.ValueFromPipeline || set.ValueFromPipelineByPropertyName)];
        Types =
        [
            .. All<TargetNameAttribute>().SelectMany(attribute => attribute.Types),
            .. All<DeserializedAttribute>().SelectMany(attribute => attribute.Types),
            .. All<PropertyOfAttribute>().SelectMany(attribute => attribute.Types),
            .. PipedObject.ModelTypes.Where(type => type.IsAssignableTo(ItemType)),
        ];
    }

    /// <summary>The cmdlet's property.</summary>
    public PropertyInfo Property { get; }

    /// <summary>The parameter sets in which it takes pipeline input.</summary>
    public IEnumerable<string> Sets => _sets.Select(set => set.ParameterSetName);

    /// <summary>The types that it is meant for.</summary>
    public IReadOnlyList<Type> Types { get; }

    /// <summary>The attribute that makes it a name; null if it is none.</summary>
    public TargetNameAttribute? Target => All<TargetNameAttribute>().FirstOrDefault();

    /// <summary>The plain value that it takes from the pipeline, such as "a time"; null if it takes none.</summary>
    public string? PlainValue => IsByValue switch
    {
        true when Target is not null => Target.PlainValue,
        true when All<MomentAttribute>().Any() => "a time",
        true when ItemType.IsPrimitive => "a number",
        _ => null,
    };

    private bool IsByValue => _sets.Any(set => set.ValueFromPipeline);

    private Type ItemType => Property.PropertyType.GetElementType() ?? Property.PropertyType;

    /// <summary>The parameters of a cmdlet that take pipeline input.</summary>
    public static IReadOnlyList<PipelineParameter> Of(Type cmdlet) =>
    [
        .. from property in cmdlet.GetProperties()
           where property.IsDefined(typeof(ParameterAttribute), inherit: false)
           let parameter = new PipelineParameter(property)
           where parameter._sets.Length > 0
           select parameter,
    ];

    /// <summary>Whether the object is meant for this parameter.</summary>
    public bool Takes(PSObject piped, EngineIntrinsics engine) =>
        Types.Contains(piped.ModelType()) || HasProperty(piped) || Converts(piped, engine);

    // A property that the user has made says what they mean. One of our results may have the same name by chance.
    private bool HasProperty(PSObject piped) =>
        _sets.Any(set => set.ValueFromPipelineByPropertyName)
        && All<AliasAttribute>().SelectMany(alias => alias.AliasNames).Append(Property.Name)
            .Any(name => piped.Properties[name] is not null && piped.ModelType()?.GetProperty(name) is null);

    private bool Converts(PSObject piped, EngineIntrinsics engine)
    {
        try
        {
            // The result of -Quiet would become the name True, or the number 1.
            return IsByValue && piped.BaseObject is not bool && LanguagePrimitives.TryConvertTo(
                All<ArgumentTransformationAttribute>().Aggregate(
                    (object)piped, (value, attribute) => attribute.Transform(engine, value)),
                Property.PropertyType,
                out _);
        }
        catch (ArgumentTransformationMetadataException)
        {
            return false;
        }
    }

    private IEnumerable<T> All<T>() => _attributes.OfType<T>();
}
